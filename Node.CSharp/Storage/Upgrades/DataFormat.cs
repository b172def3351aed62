using System.Globalization;
using System.Text;
using Kv.Core;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Upgrades;

/// <summary>The format number of a data directory, and the one-time steps that lead to the current format.
/// Old records and file names need no step, because their decoders still read them.</summary>
internal sealed class DataFormat(IDisk disk, NodeOptions options)
{
    /// <summary>docs/compatibility.md has the table of formats.</summary>
    public const int Current = 6;

    /// <summary>A directory gets this format with its first data key.</summary>
    public const int WithSecrets = 7;

    /// <summary>A directory gets this format once all members have been upgraded. Until then, a member can
    /// return to the previous release.</summary>
    public const int WithReleases = 8;

    /// <summary>The format is raised for data keys and for releases, on different threads.</summary>
    private static readonly Lock Raising = new();

    /// <summary>The steps in their order, each with the first format that no longer needs it. A step must be
    /// safe to repeat, because a crash can interrupt the upgrade, and formats 1 to 5 have no
    /// number.</summary>
    private static readonly (int Format, Action<IDisk, NodeOptions, ulong> Run)[] Steps =
    [
        (6, BackupTimesImport.Run),
    ];

    private readonly MarkerFile _file = new(disk, DataDirectory.Format(options));
    private bool _hasReleases;

    /// <exception cref="DataDirectoryException">A later release has written to the directory.</exception>
    public void RequireSupported()
    {
        var format = Read();
        if (format > WithReleases)
        {
            throw new DataDirectoryException(
                $"{options.DataDir} has format {format}, but this release reads only formats up to "
                + $"{WithReleases}: use a later kvnode, or restore a snapshot into a new --data-dir");
        }
    }

    /// <summary>Runs the missing steps, and stores the current number. The caller must hold the directory's
    /// lock.</summary>
    public void Upgrade(ulong clusterId)
    {
        var format = Read();
        if (format >= Current)
        {
            return;
        }

        try
        {
            foreach (var step in Steps.Where(step => step.Format > format))
            {
                step.Run(disk, options, clusterId);
            }

            _file.Write(Encode(Current));
        }
        catch (DiskFailureException failure) when (failure.IsOutOfSpace || failure.IsInUse)
        {
            // A member must start on a full disk, and can run without any of these steps. The next start
            // repeats them.
        }
    }

    /// <summary>Keeps the releases before a format from opening the directory.</summary>
    public void RaiseTo(int format)
    {
        lock (Raising)
        {
            if (Read() < format)
            {
                _file.Write(Encode(format));
            }
        }
    }

    /// <summary>Raises the format for a state. Called regularly, and uses the disk only once.</summary>
    public void Follow(StoreState state)
    {
        try
        {
            if (state.HasReleases && !_hasReleases)
            {
                RaiseTo(WithReleases);
                _hasReleases = true;
            }
        }
        catch (DiskFailureException)
        {
            // The engine reports a failing disk, and the next call tries again.
        }
    }

    /// <summary>Returns the file's content: the number and its checksum.</summary>
    public static string Encode(int format)
    {
        var number = format.ToString(CultureInfo.InvariantCulture);
        return $"{number} {Crc32C.Append(0, Encoding.ASCII.GetBytes(number)):x8}\n";
    }

    /// <summary>Returns 0 if the file is missing or damaged, so that all steps run.</summary>
    private int Read()
    {
        var text = _file.Read() ?? "";
        var isNumber = int.TryParse(text.Split(' ')[0], CultureInfo.InvariantCulture, out var format);
        return isNumber && text == Encode(format) ? format : 0;
    }
}
