using System.Buffers.Binary;
using System.Text;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Lists the principals in a keytab, in MIT's format 2, which ktpass and Samba also write. Only the
/// system's library uses the keys.</summary>
internal static class Keytab
{
    private static ReadOnlySpan<byte> Format => [5, 2];

    /// <summary>Returns null if the file is a keytab with at least one key.</summary>
    public static string? FindProblem(string path)
    {
        try
        {
            ReadPrincipals(path);
            return null;
        }
        catch (OptionsException problem)
        {
            return problem.Message;
        }
    }

    /// <exception cref="OptionsException">The file is unreadable, damaged or empty.</exception>
    public static string[] ReadPrincipals(string path) =>
        Parse(IdentityFile.Read(path), Path.GetFileName(path));

    /// <exception cref="OptionsException">The content is damaged or empty.</exception>
    public static string[] Parse(ReadOnlySpan<byte> content, string name)
    {
        if (!content.StartsWith(Format))
        {
            throw new OptionsException(
                $"{name} is not a keytab. Copy a keytab as a binary file, not as text");
        }

        var principals = new List<string>();
        content = content[Format.Length..];
        while (!content.IsEmpty
            && BinaryPrimitives.ReadInt32BigEndian(Take(ref content, 4)) is not 0 and var size)
        {
            // A deleted entry has a negative size.
            var entry = Take(ref content, Math.Abs((long)size));
            if (size > 0)
            {
                var parts = new string[BinaryPrimitives.ReadUInt16BigEndian(Take(ref entry, 2))];
                var realm = Text(ref entry);
                for (var part = 0; part < parts.Length; part++)
                {
                    parts[part] = Text(ref entry);
                }

                principals.Add($"{string.Join('/', parts)}@{realm}");
            }
        }

        return principals.Count > 0
            ? [.. principals.Distinct()]
            : throw new OptionsException($"{name} has no keys");

        string Text(ref ReadOnlySpan<byte> rest) =>
            Encoding.UTF8.GetString(Take(ref rest, BinaryPrimitives.ReadUInt16BigEndian(Take(ref rest, 2))));

        ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, long count)
        {
            var taken = count <= rest.Length
                ? rest[..(int)count]
                : throw new OptionsException($"{name} is truncated");
            rest = rest[taken.Length..];
            return taken;
        }
    }
}
