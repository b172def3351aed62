// Creates the user-data of machines that form a new cluster, and the unit that starts a node with it.

using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Local;

internal static class CloudConfigFiles
{
    /// <summary>Replaces the command of the usual unit. No installer creates the service's user on these machines, so systemd
    /// does.</summary>
    private const string Start =
        """
        DynamicUser=yes
        EnvironmentFile=-/etc/environment
        ExecStart=/usr/local/bin/kvnode --cloud-config /var/lib/kvnode/user-data
        """;

    private static readonly UTF8Encoding Utf8 = new(false);

    /// <summary>Writes the files and returns their paths, with the unit first.</summary>
    public static List<string> Write(string folder, IReadOnlyList<string> names, string discovery)
    {
        Directory.CreateDirectory(folder);
        List<string> written = [WriteFile(folder, ServiceFiles.Unit, Unit())];
        written.AddRange(names.Select(name =>
            WriteFile(folder, name + ".user-data", UserData(name, discovery))));
        return written;
    }

    /// <summary>Writes the user-data and the unit to the folder of one machine.</summary>
    public static void WriteMachine(string folder, SettingsText settings)
    {
        WriteFile(folder, ServiceFiles.Unit, Unit());
        WriteFile(folder, "user-data", "#cloud-config\netcd:\n" + Regex.Replace(settings.ToString(), ".+", "  $0"));
    }

    private static string Unit() =>
        Regex.Replace(File.ReadAllText(ServiceFiles.PathOf(ServiceFiles.Unit)), "^ExecStart=.*", Start, RegexOptions.Multiline);

    private static string UserData(string name, string discovery) =>
        File.ReadAllText(ServiceFiles.PathOf("user-data")).Replace("@name@", name).Replace("@discovery@", discovery);

    private static string WriteFile(string folder, string name, string text)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, text.Replace("\r", string.Empty), Utf8);
        return path;
    }
}
