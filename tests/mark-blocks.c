/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Marks each basic block that a program runs, in a file that all its processes share: see tests/lab/dhlab/coverage.py.
 * The file is mapped before main(), so no mark is lost to a kill, _exit(), exec or a change of account. */

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BYTES_PER_MARK 4 /* less than the size of a call, so no two blocks share a mark */
#define BUILD_ID_SIZE 20

typedef struct BuildIdNote {
        ElfW(Nhdr) header;
        char name[4];
        uint8_t id[BUILD_ID_SIZE];
} BuildIdNote;

static uint8_t *marks;
static size_t n_marks;
static uintptr_t load_address;

/* With -fsanitize-coverage=trace-pc, gcc calls this at the start of every basic block. */
void __sanitizer_cov_trace_pc(void) {
        size_t i = ((uintptr_t) __builtin_return_address(0) - load_address) / BYTES_PER_MARK;

        if (i < n_marks && !marks[i])
                marks[i] = 1;
}

/* A program without a file is not counted. The crash tests wrap open(), so the system call is made directly. */
static void map_marks(const BuildIdNote *note) {
        char path[sizeof(MARKS_FOLDER "/") + 2 * BUILD_ID_SIZE] = MARKS_FOLDER "/";
        off_t size;
        int fd;

        for (size_t i = 0; i < BUILD_ID_SIZE; i++)
                sprintf(path + sizeof(MARKS_FOLDER) + 2 * i, "%02x", note->id[i]);

        fd = (int) syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC);
        if (fd < 0)
                return;

        size = lseek(fd, 0, SEEK_END);
        marks = mmap(NULL, (size_t) size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        if (marks != MAP_FAILED)
                n_marks = (size_t) size;
        close(fd);
}

static int visit_program(struct dl_phdr_info *program, size_t size, void *userdata) {
        load_address = program->dlpi_addr;

        for (size_t i = 0; i < program->dlpi_phnum; i++) {
                const ElfW(Phdr) *segment = &program->dlpi_phdr[i];
                uintptr_t at = load_address + segment->p_vaddr, end = at + segment->p_memsz;

                while (segment->p_type == PT_NOTE && at + sizeof(BuildIdNote) <= end) {
                        const BuildIdNote *note = (const BuildIdNote *) at;

                        if (note->header.n_type == NT_GNU_BUILD_ID)
                                map_marks(note);
                        at += sizeof(note->header) + roundup(note->header.n_namesz, 4) +
                              roundup(note->header.n_descsz, 4);
                }
        }

        return 1; /* The program comes first; its libraries are not instrumented. */
}

__attribute__((constructor(101))) static void begin_marking(void) {
        int saved_errno = errno;

        dl_iterate_phdr(visit_program, NULL);
        errno = saved_errno;
}
