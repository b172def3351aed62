using System;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Common.Net;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The lines of files with data keys. A plan must know which keys are intact before it stops a
/// cluster, and this computer may have no kvnode.</summary>
internal static class DataKeyLines
{
    /// <summary>Returns the intact lines of a file.</summary>
    public static string[] In(byte[] file) =>
        [.. DataKeyFile.KeysIn(SettingsText.FromBytes(file).ToString()).Where(IsIntact)];

    /// <exception cref="RefusalException">The file has no key.</exception>
    public static string[] ReadFile(string path)
    {
        var lines = In(BoundedInput.ReadBytes(path));
        Require.That(
            lines.Length > 0,
            $"{path} contains no intact data key. Use the file from Save-KvDataKey.",
            KvErrorId.RestoreFailed);
        return lines;
    }

    public static string IdOf(string line) => line.Split(' ')[0];

    /// <summary>Returns the content of a file; null without keys.</summary>
    public static byte[]? ToFile(string[] lines) =>
        lines.Length == 0 ? null : Encoding.ASCII.GetBytes(string.Join("\n", lines) + "\n");

    /// <summary>The id is a hash of the key, as in kvnode's <c>Cipher.IdOf</c>.</summary>
    private static bool IsIntact(string line)
    {
        if (!Regex.IsMatch(line, "^[0-9a-f]{16} [A-Za-z0-9+/]{43}=$"))
        {
            return false;
        }

        using var hash = new HMACSHA256(Convert.FromBase64String(line.Split(' ')[1]));
        var id = BitConverter.ToUInt64(hash.ComputeHash(Encoding.ASCII.GetBytes("kvcrypt1")), 0);
        return id == Convert.ToUInt64(IdOf(line), 16);
    }
}
