// The files of kvnode and kvctl for one kind of system, and what they need to run.

using System;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Kv.PowerShell.Local;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Remote;

internal sealed class ProgramPackage
{
    /// <summary>The folder may also contain keys and data, which must not be installed for all users to read.</summary>
    private static readonly Regex ProgramFile = new(
        @"\.(dll|so)$|^(kvnode|kvctl|createdump)(\.exe|\.deps\.json|\.runtimeconfig\.json)?$|^THIRD-PARTY-NOTICES\.txt$", RegexOptions.CultureInvariant);

    private readonly SortedDictionary<string, string> _hashes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _paths = [];
    private readonly ConcurrentDictionary<string, Lazy<byte[]>> _archives = new();

    /// <param name="program">The path of kvnode.</param>
    /// <param name="dotnet">The files of a runtime to include, by their names in the package; or null.</param>
    public ProgramPackage(string program, Dictionary<string, string>? dotnet = null)
    {
        Program = program;
        Folder = NodeProgram.FolderOf(program);
        System = SystemOf(Path.Combine(Folder, "kvnode.exe")) ?? SystemOf(Path.Combine(Folder, "kvnode"));
        var runtimes = Path.Combine(Folder, "runtimes");
        foreach (var path in Directory.GetFiles(Folder).Concat(Directory.Exists(runtimes) ? Directory.GetFiles(runtimes, "*", SearchOption.AllDirectories) : []))
        {
            var name = path.Substring(Folder.Length).Replace('\\', '/').TrimStart('/');

            // The installer writes its own start scripts for platform-independent programs, and for those with a runtime.
            if (ProgramFile.IsMatch(name) && (System is not null || Path.HasExtension(name)) && (dotnet is null || name is not ("kvnode" or "kvnode.exe")))
            {
                _paths[name] = path;
            }
        }

        dotnet?.ToList().ForEach(file => _paths[file.Key] = file.Value);
        foreach (var file in _paths)
        {
            var bytes = File.ReadAllBytes(file.Value);
            _hashes[file.Key] = Hash(bytes);
            Size += bytes.Length;
        }

        Id = Hash(Encoding.ASCII.GetBytes(string.Concat(_hashes.Values) + File.ReadAllText(ServiceFiles.PathOf(ServiceFiles.Unit))));
        var config = Path.Combine(Folder, "kvnode.runtimeconfig.json");
        Runtime = dotnet is null && File.Exists(config) ? ((string?)JObject.Parse(File.ReadAllText(config)).SelectToken("runtimeOptions.frameworks[0].version"))?.Split('.')[0] : null;
    }

    public string Program { get; }

    public string Folder { get; }

    /// <summary>For example, linux-x64; null if the programs run on every system.</summary>
    public string? System { get; }

    /// <summary>The required major version of the ASP.NET Core runtime; null if the programs include it.</summary>
    public string? Runtime { get; }

    /// <summary>Changes with any file, and with the systemd unit.</summary>
    public string Id { get; }

    public long Size { get; }

    public Hashtable Hashes => new(_hashes);

    /// <summary>Finds the version in the output of kvnode --version.</summary>
    public static Version? VersionIn(string? text) => Version.TryParse(Regex.Match(text ?? string.Empty, @"\d+\.\d+\.\d+").Value, out var version) ? version : null;

    /// <summary>Returns these programs with this computer's .NET runtime; null if it has none for that system.</summary>
    public ProgramPackage? WithRuntime(string system)
    {
        if (ProgramPath.Find("dotnet") is not { } link || AtomicFile.Follow(link) is var dotnet && SystemOf(dotnet) != system)
        {
            return null;
        }

        var root = Path.GetDirectoryName(dotnet);
        string?[] folders = [Newest("host/fxr", "*"), Newest("shared/Microsoft.NETCore.App", Runtime + ".*"), Newest("shared/Microsoft.AspNetCore.App", Runtime + ".*")];
        return folders.Contains(null) ? null
            : new(Program, folders.SelectMany(static folder => Directory.GetFiles(folder)).Append(dotnet).ToDictionary(path => "dotnet" + path.Substring(root.Length).Replace('\\', '/')));

        string? Newest(string folder, string pattern) => !Directory.Exists(Path.Combine(root, folder)) ? null
            : Directory.GetDirectories(Path.Combine(root, folder), pattern).OrderBy(static path => VersionIn(Path.GetFileName(path))).LastOrDefault();
    }

    public bool IsOn(MachineFacts machine) => !MissingOn(machine).Any();

    /// <summary>Returns a ZIP archive with only the files that the machine lacks, because remoting is slow.</summary>
    public byte[] ArchiveFor(MachineFacts machine) =>
        _archives.GetOrAdd(string.Join("\n", MissingOn(machine)), new Lazy<byte[]>(() => Pack(MissingOn(machine)))).Value;

    private IEnumerable<string> MissingOn(MachineFacts machine) =>
        _hashes.Where(file => !machine.Files.Contains(file)).Select(static file => file.Key);

    private byte[] Pack(IEnumerable<string> names)
    {
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, true))
        {
            foreach (var name in names)
            {
                using var file = File.OpenRead(_paths[name]);
                using var entry = archive.CreateEntry(name).Open();
                file.CopyTo(entry);
            }
        }

        return bytes.ToArray();
    }

    /// <summary>Reads the header of an ELF, PE or Mach-O file. Returns null for a script or a missing file.</summary>
    private static string? SystemOf(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var file = new BinaryReader(File.OpenRead(path));
        return At(0) switch
        {
            0x457F => At(18) switch { 0x3E => "linux-x64", 0xB7 => "linux-arm64", 0x28 => "linux-arm", _ => "linux" },
            0x5A4D => At(At(0x3C) + 4) switch { 0x8664 => "win-x64", 0xAA64 => "win-arm64", _ => "win-x86" },
            0xFACF => "osx",
            _ => null,
        };

        int At(int offset)
        {
            file.BaseStream.Position = offset;
            return file.ReadUInt16();
        }
    }

    private static string Hash(byte[] bytes)
    {
        using var sha = SHA256.Create();
        return BitConverter.ToString(sha.ComputeHash(bytes)).Replace("-", string.Empty);
    }
}
