// Makes syncs below the directory $SYNC_ROOT fail. It is loaded with LD_PRELOAD. While the file $SYNC_ROOT.file or
// $SYNC_ROOT.directory exists, syncs of that kind return the error number in it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static int planned_error(int file)
{
    const char *root = getenv("SYNC_ROOT");
    char name[4096], target[4096];
    struct stat status;
    snprintf(name, sizeof name, "/proc/self/fd/%d", file);
    if (!realpath(name, target) || strncmp(target, root, strlen(root)) != 0 || fstat(file, &status) != 0)
        return 0;
    snprintf(name, sizeof name, "%s.%s", root, S_ISDIR(status.st_mode) ? "directory" : "file");
    FILE *plan = fopen(name, "r");
    if (!plan)
        return 0;
    int error, count = fscanf(plan, "%d", &error);
    fclose(plan);
    return count == 1 ? error : 0;
}

static int sync_file(const char *function, int file)
{
    int error = planned_error(file);
    if (error == 0)
        return ((int (*)(int))dlsym(RTLD_NEXT, function))(file);
    errno = error;
    return -1;
}

int fsync(int file) { return sync_file("fsync", file); }

int fdatasync(int file) { return sync_file("fdatasync", file); }
