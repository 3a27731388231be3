# SPDX-License-Identifier: LGPL-2.1-or-later
"""completion-bus.py SOCKET: a message bus with a dhetcdd that has four jobs and a schedule, and another one, SOCKET-silent, that
never answers. Prints a line when both are there. Only what starts no dhetcdd, and asks for no password, is answered."""

import json
import socket
import socketserver
import struct
import sys

NO_AUTO_START, INTERACTIVE = 2, 4
STATES = {"aaaaaaaa": "running", "bbbbbbbb": "succeeded", "cccccccc": "stuck", "dddddddd": "failed"}
ANSWERS = {
    b"Hello": ":1.1",
    b"ListJobs": json.dumps([{"job": job, "state": state, "nodes": ["10.0.0.2"]} for job, state in STATES.items()]),
    b"ListSchedules": json.dumps([{"nodes": ["10.0.0.8", "10.0.0.9"], "options": {}, "on": "Sat 02:00", "until": ""}]),
}


class Client(socketserver.StreamRequestHandler):
    def handle(self):
        self.authenticate()
        while len(head := self.rfile.read(16)) == 16:
            _, _, flags, _, size, serial, fields = struct.unpack("<cBBBIII", head)
            rest = self.rfile.read((fields + 7) // 8 * 8 + size)
            for method, answer in ANSWERS.items():
                if method in rest and (method == b"Hello" or flags & (NO_AUTO_START | INTERACTIVE) == NO_AUTO_START):
                    self.reply(serial, answer.encode())

    def authenticate(self):
        for line in iter(self.rfile.readline, b"BEGIN\r\n"):
            words = line.strip(b"\0\r\n").split()
            if words == [b"AUTH", b"EXTERNAL"]:
                self.wfile.write(b"DATA\r\n")
            elif words and words[0] in (b"AUTH", b"DATA"):
                self.wfile.write(b"OK 0123456789abcdef0123456789abcdef\r\n")
            elif words:
                self.wfile.write(b"ERROR\r\n")
            else:
                return

    def reply(self, serial, text):
        """A string; the header has two fields, the serial of the call and the signature."""
        self.wfile.write(struct.pack("<cBBBIII", b"l", 2, 1, 1, 4 + len(text) + 1, serial, 15)
                         + b"\5\1u\0" + struct.pack("<I", serial) + b"\x08\1g\0\1s\0\0"
                         + struct.pack("<I", len(text)) + text + b"\0")


def main():
    with socket.socket(socket.AF_UNIX) as silent, socketserver.ThreadingUnixStreamServer(sys.argv[1], Client) as bus:
        silent.bind(sys.argv[1] + "-silent")
        silent.listen()
        print("ready", flush=True)
        bus.daemon_threads = True
        bus.serve_forever()


main()
