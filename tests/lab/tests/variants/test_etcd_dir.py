# SPDX-License-Identifier: LGPL-2.1-or-later
"""A lab with the user's own etcd, which is newer than every tested one."""

import json
import pathlib
import tempfile

from dhlab import Lab, LabError, rootfs
from support import SUCCEEDED, LabCase, address


class OwnEtcd(LabCase):
    seconds = 15

    @classmethod
    def new_lab(cls):
        """The programs are Debian's, with another version written into them."""
        with tempfile.TemporaryDirectory() as folder:
            for name in ("etcd", "etcdctl"):
                program = (rootfs.base() / "usr/bin" / name).read_bytes()
                pathlib.Path(folder, name).write_bytes(program.replace(b"3.5.16", b"3.5.99"))
            cls.lab_options = {"hosts": 2, "members": 1, "keys": 100, "etcd_dir": folder}
            super().new_lab()

    def test_addition_warns_and_goes_on(self):
        warning = "etcd 3.5.99 is newer than"
        self.assertIn(warning, " ".join(self.dhetcd("plan", address(2)).stdout.split()))
        doctor = self.dhetcd("--json=short", "doctor")
        self.assertEqual(doctor.returncode, SUCCEEDED, doctor.stdout)
        self.assertIn("version-untested", [finding["id"] for finding in json.loads(doctor.stdout)])
        self.assertIn(warning, self.add(address(2)))
        self.assertEqual([s["Status"]["version"] for s in self.lab.members()["status"]], ["3.5.99"] * 2)

    def test_unusable_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            lab = Lab(name=self.lab.name + "-2", hosts=1, dhetcd=False, replace=True, etcd_dir=folder)
            self.addCleanup(lab.down)
            with self.assertRaisesRegex(LabError, f"{folder}/etcd was not found"):
                lab.up()
            for name in ("etcd", "etcdctl"):
                pathlib.Path(folder, name).write_text("#!/missing/loader\n")
            lab.keep = True  # instead of its logs
            with self.assertRaisesRegex(LabError, f"{folder}/etcd does not run on Debian"):
                lab.up()
