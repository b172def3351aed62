using System.Globalization;
using System.Runtime.InteropServices;

namespace Harness;

/// <summary>A real but small file system that a test can fill: an image on a loop device, stored in memory. The memory is a file
/// system that is mounted underneath. The device disappears when it is unmounted, so only the two mounts must be
/// removed.</summary>
internal sealed class SmallDisk : IDisposable
{
    /// <summary>Large enough for XFS, which needs at least 300 MB.</summary>
    public const long Smallest = 320L << 20;

    private const long LargestPart = 1L << 30;
    private const long SmallestPart = 4 << 10;

    private readonly string _filler;
    private bool _isUnmounted;

    private SmallDisk(string directory) => (Directory, _filler) = (directory, Path.Combine(directory, "filler"));

    /// <summary>The mount point.</summary>
    public string Directory { get; }

    /// <summary>Creates and mounts a file system.</summary>
    /// <param name="type"><c>ext4</c>, <c>xfs</c> or <c>btrfs</c>.</param>
    /// <param name="directory">The mount point, which is created if necessary and not removed.</param>
    /// <param name="bytes">The size. Only written data uses memory.</param>
    public static async Task<SmallDisk> MountAsync(string type, string directory, long bytes = Smallest)
    {
        System.IO.Directory.CreateDirectory(directory);
        await Command.RunAsync("/usr/bin/mount", "-t", "tmpfs", "tmpfs", directory);
        try
        {
            var image = Path.Combine(directory, "image");
            using (var file = File.Create(image))
            {
                file.SetLength(bytes);
            }

            await Command.RunAsync($"/usr/sbin/mkfs.{type}", "-q", image);
            // Under load, a small btrfs may run out of space for metadata between two commits, and the kernel then treats it as
            // damaged.
            await Command.RunAsync("/usr/bin/mount", "-o", type == "btrfs" ? "loop,commit=1" : "loop", image, directory);
            return new SmallDisk(directory);
        }
        catch
        {
            Unmount(directory);
            throw;
        }
    }

    /// <summary>Fills all free space.</summary>
    public async Task FillAsync()
    {
        var length = File.Exists(_filler) ? new FileInfo(_filler).Length : 0;
        for (var part = LargestPart; part >= SmallestPart; part /= 2)
        {
            while (await TryTakeAsync(length, part))
            {
                length += part;
            }
        }
    }

    /// <summary>Frees the space that <see cref="FillAsync"/> used.</summary>
    public void Empty() => File.Delete(_filler);

    /// <summary>Blocks all writes to the file system while an action runs.</summary>
    public async Task FreezeAsync(Func<Task> during)
    {
        // The directory would then belong to the machine's own file system.
        ObjectDisposedException.ThrowIf(_isUnmounted, this);

        // A process that waits for a frozen file system cannot be killed, so an interrupted run must also thaw it.
        var handlers = Array.ConvertAll(
            [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP],
            signal => PosixSignalRegistration.Create(signal, _ => ThawAsync().Wait()));
        try
        {
            await Command.RunAsync("/usr/sbin/fsfreeze", "--freeze", Directory);
            await during();
        }
        finally
        {
            await ThawAsync();
            Array.ForEach(handlers, handler => handler.Dispose());
        }

        Task ThawAsync() => Command.TryAsync("/usr/sbin/fsfreeze", "--unfreeze", Directory);
    }

    public void Dispose()
    {
        _isUnmounted = true;
        Unmount(Directory);
        Unmount(Directory);
    }

    /// <summary>Unmounts the topmost file system, even if it is in use.</summary>
    private static void Unmount(string directory)
    {
        using var umount = System.Diagnostics.Process.Start("/usr/bin/umount", ["-l", directory]);
        umount.WaitForExit();
    }

    private async Task<bool> TryTakeAsync(long offset, long length) =>
        (await Command.TryAsync("/usr/bin/fallocate", "-o", Text(offset), "-l", Text(length), _filler)).ExitCode == 0;

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
