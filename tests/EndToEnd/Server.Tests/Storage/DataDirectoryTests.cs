// Only its owner can read a data directory, and only one node can use it.
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Harness;
using Xunit;

namespace ServerTests;

[UnsupportedOSPlatform("windows")]
[Trait("Tier", "interop")]
public sealed partial class DataDirectoryTests : IDisposable
{
    private const UnixFileMode OfOthers = (UnixFileMode)0b111_111;

    private const uint Nobody = 65534;

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-directory-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task What_the_node_and_its_commands_write_is_for_their_user_alone()
    {
        var (data, wal, log) = (In("kv/data"), In("wal"), In("node.log"));
        using (var node = Start(data, "--wal-dir", wal, "--snapshot-count", "5", "--peer-auto-tls", "--log-outputs", $"stderr,{log}"))
        {
            await node.Process.WhenReadyAsync();
            for (var i = 0; i < 12; i++)
            {
                await EtcdCtl.RunAsync(node.Url, "put", $"k{i}", "v");
            }

            await Eventually.Holds(
                () => Task.FromResult(Directory.GetFiles(Path.Combine(data, "member/snap")).Length > 1), "there is a snapshot");
            // A file that an older release, which did not restrict its permissions, left after an interrupted download.
            await File.WriteAllTextAsync(In("saved.db.part"), "");
            await Command.RunAsync(Tools.KvNode, "snapshot", "save", In("saved.db"), "--endpoints", node.Url);
            Assert.DoesNotContain("accessible to other users", node.Process.Log, StringComparison.Ordinal);
        }

        await Command.RunAsync(Tools.KvNode, "snapshot", "restore", In("saved.db"), "--data-dir", In("restored"));
        Assert.Contains(Path.Combine(data, "fixtures/peer/key.pem"), All(data));
        Assert.Contains(Path.Combine(data, "member/recorder/0000000000000001.rec"), All(data));
        // Certificates are not secret.
        Assert.Equal(
            [Path.Combine(data, "fixtures/peer/cert.pem")],
            new[] { In("kv"), wal, log, In("saved.db"), In("restored") }.SelectMany(All).Where(IsOpen));
    }

    [Fact]
    public async Task A_directory_that_was_open_to_others_is_closed_and_told_of_once()
    {
        var data = In("data");
        using (var node = Start(data))
        {
            await node.Process.WhenReadyAsync();
            await EtcdCtl.RunAsync(node.Url, "put", "k", "v");
        }

        // The permissions of release 0.1.0.
        await Command.RunAsync("chmod", "-R", "go+rX", data);
        Assert.All(All(data), path => Assert.True(IsOpen(path)));
        using (var node = Start(data))
        {
            await node.Process.WhenReadyAsync();
            Assert.Contains($"{data} was accessible to other users (mode 0755) and is now private (0700)", node.Process.Log, StringComparison.Ordinal);
            Assert.DoesNotContain(All(data), IsOpen);
            Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(node.Url, "get", "k"));
        }

        using (var node = Start(data))
        {
            await node.Process.WhenReadyAsync();
            Assert.DoesNotContain("other users", node.Process.Log, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_directory_that_others_need_stays_as_it_is_and_what_is_made_in_it_is_private()
    {
        var (shared, theirs) = (In("shared"), In("theirs"));
        foreach (var directory in new[] { shared, theirs })
        {
            Directory.CreateDirectory(directory);
            File.SetUnixFileMode(directory, (UnixFileMode)0b111_101_101);
        }

        await File.WriteAllTextAsync(Path.Combine(shared, "page.html"), "");
        Assert.Equal(0, chown(theirs, Nobody, Nobody));
        foreach (var (directory, reason) in new[] { (shared, "contains other files"), (theirs, "belongs to another user") })
        {
            // The log may be in the same directory as other files.
            using var node = Start(directory, "--wal-dir", directory);
            await node.Process.WhenReadyAsync();
            Assert.Contains(
                $"{directory} is accessible to other users (mode 0755) and {reason}, so its mode was not changed", node.Process.Log, StringComparison.Ordinal);
            Assert.Equal((UnixFileMode)0b111_101_101, File.GetUnixFileMode(directory));
            Assert.DoesNotContain(
                All(directory), path => path != directory && Path.GetFileName(path) != "page.html" && IsOpen(path));
        }

        Assert.True(IsOpen(Path.Combine(shared, "page.html")));
    }

    [Fact]
    public async Task A_second_node_is_refused_also_where_dotnet_is_told_not_to_lock_files()
    {
        var unlocked = new Dictionary<string, string> { ["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1" };
        foreach (var (first, second) in new[] { (unlocked, unlocked), (unlocked, []), ([], unlocked) })
        {
            var data = In(Guid.NewGuid().ToString("n"));
            using var node = Start(data, first);
            await node.Process.WhenReadyAsync();
            using var other = Start(data, second);
            Assert.Equal(1, await other.Process.WhenExitedAsync());
            Assert.Contains("data directory in use by another process", other.Process.Log, StringComparison.Ordinal);
            await EtcdCtl.RunAsync(node.Url, "put", "k", "v");
        }
    }

    [Fact]
    public async Task Without_a_lock_there_is_no_start()
    {
        // Simulates NFS without a lock service. .NET loads the C library by name, and finds this replacement.
        var (source, library) = (In("flock.c"), In("flock.so"));
        await File.WriteAllTextAsync(source,
            $$"""
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <errno.h>
            #include <string.h>
            int flock(int file, int operation) { errno = ENOLCK; return -1; }
            void *dlopen(const char *file, int flags)
            {
                void *(*real)(const char *, int) = (void *(*)(const char *, int))dlsym(RTLD_NEXT, "dlopen");
                return real(file && strcmp(file, "libc.so.6") == 0 ? "{{library}}" : file, flags);
            }
            """);
        await Command.RunAsync("/usr/bin/gcc", "-shared", "-fPIC", "-o", library, source, "-ldl");
        using var node = Start(In("data"), new Dictionary<string, string> { ["LD_PRELOAD"] = library });
        Assert.Equal(1, await node.Process.WhenExitedAsync());
        Assert.Matches("cannot lock .*/member/wal: No locks available; .* file system that supports locks", node.Process.Log);
    }

    private static bool IsOpen(string path) => (File.GetUnixFileMode(path) & OfOthers) != 0;

    /// <summary>Lists a file, or a directory with all its contents.</summary>
    private static IEnumerable<string> All(string path) =>
        Directory.Exists(path) ? [path, .. Directory.EnumerateFileSystemEntries(path, "*", SearchOption.AllDirectories)] : [path];

    private static Running Start(string data, params string[] flags) => Start(data, [], flags);

    private static Running Start(string data, Dictionary<string, string> environment, params string[] flags)
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        return new Running(url, ServerProcess.Start(
            Tools.KvNode,
            [
                "--data-dir", data, "--listen-client-urls", url, "--advertise-client-urls", url,
                "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}", .. flags,
            ],
            environment));
    }

    private string In(string name) => Path.Combine(_directory, name);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chown(string path, uint user, uint group);

    private sealed record Running(string Url, ServerProcess Process) : IDisposable
    {
        public void Dispose() => Process.Dispose();
    }
}
