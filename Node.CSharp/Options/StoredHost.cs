using System.Net;
using Kv.Node.Platform;

namespace Kv.Node.Options;

/// <summary>The identity of a member that derived it from --join. It stays the same when that list or the machine's addresses change.</summary>
/// <param name="Machine">The name of the machine, because several may share a working directory.</param>
internal sealed record StoredHost(string Name, Uri Host, string Machine)
{
    /// <returns>Null if the directory has no identity.</returns>
    /// <exception cref="OptionsException">The file cannot be read.</exception>
    public static StoredHost? Read(IDisk disk, string dataDirectory)
    {
        var file = FileIn(disk, dataDirectory);
        try
        {
            return file.Read()?.TrimStart('\uFEFF').Split('\n', StringSplitOptions.TrimEntries) switch
            {
                null => null,
                [{ Length: > 0 } name, var host, var machine, ..] =>
                    new(name, HostList.ParseOne(host), machine),
                _ => throw new FormatException("expected a name, a host and a machine"),
            };
        }
        catch (Exception problem) when (problem is FormatException or DiskFailureException)
        {
            throw new OptionsException($"cannot read {file.Path}: {problem.Message}; set --host instead");
        }
    }

    /// <summary>Searches the working directory for this machine's member. The default data directory has that member's name.</summary>
    /// <param name="derived">The host that a new member would get.</param>
    /// <exception cref="OptionsException">There are several.</exception>
    public static StoredHost? Find(IDisk disk, Uri derived, IReadOnlyList<Uri> listed)
    {
        var found =
            from directory in Directory.EnumerateDirectories(".", "*.kv", new EnumerationOptions())
            let stored = Read(disk, directory)
            where stored?.Machine == Dns.GetHostName() && Path.GetFileName(directory) == stored.Name + ".kv"
            // Another listed host is another member, and another port belongs to another cluster.
            where listed.Contains(stored.Host) ? stored.Host == derived || !listed.Contains(derived) : stored.Host.Port == derived.Port
            select stored;
        return found.ToArray() switch
        {
            [] => null,
            [var only] => only,
            var all => throw new OptionsException(
                $"{string.Join(" and ", all.Select(one => one.Name + ".kv"))} belong to this machine: choose one with --data-dir"),
        };
    }

    public void Write(IDisk disk, string dataDirectory) =>
        FileIn(disk, dataDirectory).Write($"{Name}\n{HostList.Show(Host)}\n{Machine}\n");

    private static MarkerFile FileIn(IDisk disk, string dataDirectory) =>
        new(disk, Path.Combine(dataDirectory, "member", "host"));
}
