# SPDX-License-Identifier: LGPL-2.1-or-later
"""The clients are checked again after the last installer run. A problem is reported, and does not fail the job."""

from fixtures.client_servers import CLIENTS, END_OF_RUN, SERVER, tasks
from fixtures.site import NEW, TAKE_SUDO, SiteCase

OTHER_CERTIFICATE = r"""set -- $(sed -n 's/^ *\(cert\|key\)-file: *//p' /etc/etcd/dh/latest/config.yaml)
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -out "$1" -keyout "$2"
"""


class AfterTheLastRun(SiteCase):
    seconds = 120

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def grow_with_damage(self, node: str, script: str) -> dict:
        self.clients_work = False
        self.lab.write(self.lab.host(node).name, "/root/damage", script)
        self.insert(END_OF_RUN, f"on_node {node} 'sh -e /root/damage'")
        job = self.grow()
        print(self.dhetcd("show", "--brief", job["job"]).stdout)
        return job

    def test_good_job(self):
        job = self.grow()
        self.assertEqual((job["tolerance"], job["client_servers"]), ({"voters": 3, "failures": 1}, [{"host": SERVER}]))
        self.assertEqual(tasks(job), [])

    def test_outdated_endpoints(self):
        outdate = f"sed -i '/{NEW[1]}/s/^/#/' {CLIENTS}/schema/endpoints"
        self.insert(END_OF_RUN, f'on_node {NEW[0]} "{outdate}"')
        job = self.grow_with_damage(SERVER, outdate)

        self.assertEqual(job["client_servers"], [{"host": SERVER, "unlisted": [NEW[1]], "directories": ["schema"]}])
        problem, = job["tolerance"]["problems"]
        self.assertIn(NEW[0], problem)
        self.assertLessEqual({"check-clients", "client-incomplete"}, set(tasks(job)))

    def test_certificate_that_clients_reject(self):
        job = self.grow_with_damage(NEW[1], OTHER_CERTIFICATE)
        self.assertEqual([(step["id"], step["host"]) for step in job["next_steps"]], [("check-etcd", NEW[1])])
        self.assertNotIn("tolerance", job)

    def test_name_that_the_certificates_lack(self):
        job = self.grow_with_damage(NEW[1], f"echo other >{CLIENTS}/schema/authority")
        self.assertIn("check-clients", tasks(job))
        self.assertIn(NEW[1], job["tolerance"]["problems"][0])

    def test_server_without_sudo(self):
        server, = self.grow_with_damage(SERVER, TAKE_SUDO)["client_servers"]
        self.assertEqual(set(server), {"host", "not_checked"})
