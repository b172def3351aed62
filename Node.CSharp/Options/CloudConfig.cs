using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Kv.Common.Yaml;

namespace Kv.Node.Options;

/// <summary>Reads settings from a CoreOS-style <c>#cloud-config</c> user-data file. The map <c>etcd</c> or
/// <c>etcd2</c>, at the top level or under <c>coreos</c>, has flag names as keys. Because several machines can share
/// the file, $private_ipv4 and $public_ipv4 are replaced with the machine's addresses.</summary>
internal static class CloudConfig
{
    private const string Header = "#cloud-config";

    private const string EnvironmentFile = "/etc/environment";

    private static readonly string[] MapNames = ["etcd", "etcd2"];

    /// <param name="environment">Environment variables. COREOS_PRIVATE_IPV4 and COREOS_PUBLIC_IPV4 set the addresses.</param>
    /// <param name="warnings">Receives a warning for each key without effect.</param>
    /// <exception cref="OptionsException">The file is invalid, or an address it uses is unknown.</exception>
    public static List<Setting> Read(string path, IReadOnlyDictionary<string, string> environment, List<string> warnings) =>
        Parse(TextFile.Read(path, "user-data file"), Path.GetFileName(path), environment, warnings);

    /// <exception cref="OptionsException">The file is invalid, or an address it uses is unknown.</exception>
    public static List<Setting> Parse(
        string text, string name, IReadOnlyDictionary<string, string> environment, List<string> warnings)
    {
        // The first line may follow a YAML document marker.
        if (text.Split('\n').Select(line => line.TrimEnd()).FirstOrDefault(line => line is not ("" or "---")) != Header)
        {
            throw new OptionsException($"{name} is not a user-data file: its first line is not {Header}");
        }

        text = Substitute(text, "private", name, environment);
        text = Substitute(text, "public", name, environment);
        var root = YamlText.Parse(text, name);
        var map = FindMap(root) ?? FindMap(Child(root, "coreos"))
            ?? throw new OptionsException($"{name} has no etcd or etcd2 map at the top level or under coreos");
        return ConfigFile.ReadMap(map, name, warnings, key => key.Replace('_', '-'));
    }

    private static YamlMap? FindMap(YamlMap? parent) =>
        MapNames.Select(name => Child(parent, name)).FirstOrDefault(map => map is not null);

    private static YamlMap? Child(YamlMap? parent, string name) => parent?.Find(name) as YamlMap;

    private static string Substitute(string text, string kind, string file, IReadOnlyDictionary<string, string> environment)
    {
        var variable = $"${kind}_ipv4";
        if (!text.Contains(variable, StringComparison.Ordinal))
        {
            return text;
        }

        var name = $"COREOS_{kind.ToUpperInvariant()}_IPV4";
        var address = environment.GetValueOrDefault(name) is { Length: > 0 } given ? given
            : FromEnvironmentFile(name) ?? FromInterfaces(kind == "private")
            ?? throw new OptionsException(
                $"{file} uses {variable}, but this machine has no such address; set {name} in the environment or in {EnvironmentFile}");
        return IPAddress.TryParse(address, out _)
            ? text.Replace(variable, address, StringComparison.Ordinal)
            : throw new OptionsException($"{name} is \"{address}\"; expected an IP address");
    }

    private static string? FromEnvironmentFile(string name)
    {
        try
        {
            // On Windows, any user could create this file.
            return OperatingSystem.IsWindows() ? null : File.ReadLines(EnvironmentFile)
                .Select(line => line.Trim().Split('=', 2))
                .Where(pair => pair.Length == 2 && pair[0] == name)
                .Select(pair => pair[1].Trim('"', '\''))
                .LastOrDefault(value => value.Length > 0);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns the first address of this kind, or else the first address, because a machine in a single
    /// network uses one address for both.</summary>
    private static string? FromInterfaces(bool isPrivate)
    {
        var own = NetworkInterface.GetAllNetworkInterfaces()
            .Where(card => card.OperationalStatus != OperationalStatus.Down && card.NetworkInterfaceType != NetworkInterfaceType.Loopback)
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Select(address => address.Address)
            .Where(address => address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(address))
            .ToArray();
        return (own.FirstOrDefault(address => IsPrivate(address) == isPrivate) ?? own.FirstOrDefault())?.ToString();
    }

    /// <summary>Private (RFC 1918) and link-local (RFC 3927) addresses.</summary>
    private static bool IsPrivate(IPAddress address) => address.GetAddressBytes() switch
    {
        [10, ..] or [192, 168, ..] or [172, >= 16 and < 32, ..] or [169, 254, ..] => true,
        _ => false,
    };
}
