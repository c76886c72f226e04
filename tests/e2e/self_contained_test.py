#!/usr/bin/env python3
"""self_contained_test.py PROGRAM: the program for Windows or macOS needs only what a fresh system has. It is read, not run."""

import hashlib
import re
import struct
import subprocess
import sys
import unittest
from pathlib import Path

# Wine also supplies libraries that Windows does not have, such as vcruntime140.dll and zlib1.dll.
WINDOWS_LIBRARY = (r"(api-ms-win-(crt|core)-[\w-]+|advapi32|bcrypt|crypt32|dnsapi|iphlpapi|kernel32|mswsock|ntdll|ole32|psapi|secur32|shell32|"
                   r"shlwapi|user32|userenv|winmm|ws2_32)\.dll")


def headers():
    return subprocess.check_output(["llvm-objdump-19", "--private-headers", sys.argv[1]], text=True)


class Windows(unittest.TestCase):
    def test_libraries(self):
        libraries = re.findall(r"dll name: (\S+)", headers().lower())
        self.assertIn("kernel32.dll", libraries)
        self.assertEqual([name for name in libraries if not re.fullmatch(WINDOWS_LIBRARY, name)], [])


class Macos(unittest.TestCase):
    def test_libraries(self):
        self.assertEqual(set(re.findall(r"^ +(?:name|path) (\S+)", headers(), re.MULTILINE)),
                         {"/usr/lib/dyld", "/usr/lib/libSystem.B.dylib", "/usr/lib/libc++.1.dylib"})

    def test_platform(self):
        self.assertRegex(headers(), r"(?s)ARM64 .* EXECUTE .* NOUNDEFS .*platform macos.*minos 14\.0\n")

    def test_functions_of_later_releases(self):
        """They are imported as weak symbols, which are null on macOS 14."""
        imports = subprocess.check_output(["llvm-nm-19", "-m", "--undefined-only", sys.argv[1]], text=True)
        self.assertEqual(re.findall(r"weak external (\S+) \(from libSystem", imports), [])

    def test_signature(self):
        """macOS kills an arm64 program unless its signature has the hash of each page. The layout is in xnu's osfmk/kern/cs_blobs.h."""
        data = Path(sys.argv[1]).read_bytes()
        signature = int(re.search(r"LC_CODE_SIGNATURE\n.*\n +dataoff (\d+)", headers())[1])
        directory = signature + struct.unpack_from(">I", data, signature + 16)[0]
        magic, hashes, count, limit, page_bits = struct.unpack_from(">I12xI8xII3xB", data, directory)
        self.assertEqual((magic, limit), (0xFADE0C02, signature))
        size = 1 << page_bits
        expected = b"".join(hashlib.sha256(data[at:min(at + size, limit)]).digest() for at in range(0, limit, size))
        self.assertTrue(data[directory + hashes:][:32 * count] == expected)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    unittest.main(argv=[sys.argv[0], "Windows" if sys.argv[1].endswith(".exe") else "Macos"])
