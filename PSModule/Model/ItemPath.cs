using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>A path of the provider, which identifies its item without a drive. The path
/// %kv3-cdf818194e3a8c32.1/app/jobs/7 has a <see cref="ConnectionToken"/>, the number of names that belong to
/// the drive's prefix, and the names of the whole key. A key and a folder can have the same name; a path with
/// a trailing slash means only the folder, and one with .key after that number only the key.</summary>
internal sealed record ItemPath(
    string Token, int PrefixLength, string[] Names, bool IsFolderOnly = false, bool IsKeyOnly = false)
{
    public const string ProviderName = "KvStore";
    public const string Qualifier = $@"Kv\{ProviderName}::";

    /// <summary>True if a read of many keys has returned this key, and it may be one of Kv's own, which
    /// commands that write leave out. Its path has .own before .key.</summary>
    public bool MayBeOwn { get; init; }

    public bool IsRoot => Names.Length == PrefixLength;

    public string Name => KvPath.FromKey(Key).Last();

    public byte[] Key => KvPath.ToKey(Names);

    /// <summary>The prefix of all keys in the folder.</summary>
    public byte[] Folder => Names.Length == 0 ? [] : [.. Key, (byte)'/'];

    /// <summary>The whole key for messages.</summary>
    public string Text => KvPath.Join(Names);

    public bool MayBeKey => !IsFolderOnly && !IsRoot && Key.Length > 0;

    public ItemPath Root => new(Token, PrefixLength, [.. Names.Take(PrefixLength)], IsFolderOnly: true);

    /// <summary>This path with the name of the provider, which needs no drive.</summary>
    public string Qualified => Qualifier + this;

    /// <summary>Returns the path of exactly one key.</summary>
    public static ItemPath OfKey(KvConnection? origin, byte[] key)
    {
        var token = origin is null ? ConnectionToken.Start : ConnectionToken.Of(origin);
        return new(token, 0, KvPath.FromKey(key), IsKeyOnly: true);
    }

    public static bool IsToken(string name) =>
        name.StartsWith(ConnectionToken.Start, StringComparison.Ordinal);

    /// <summary>Starts at the last token, because PowerShell takes the output of Convert-Path for a relative
    /// path.</summary>
    public static ItemPath Parse(string path)
    {
        var names = KvPath.Names(path);
        var start = Array.FindLastIndex(names, IsToken);
        var head = start < 0 ? [string.Empty] : names[start].Split('.');
        var length = int.TryParse(head.ElementAtOrDefault(1), out var number) ? number : 0;
        string[] prefix = [.. names.Skip(start + 1).Take(length)];
        var below = names.Skip(start + 1 + prefix.Length);
        var resolved = KvPath.Resolve(below) ?? throw new PSArgumentException(
            $"The path '{Printable.Text(KvPath.Join(below))}' leads outside the drive.");
        var (isFolderOnly, isKeyOnly) = (KvPath.EndsWithSlash(path), head.Last() == "key");
        return new(head[0], prefix.Length, [.. prefix, .. resolved], isFolderOnly, isKeyOnly)
        {
            MayBeOwn = head.Contains("own"),
        };
    }

    /// <summary>Returns the path of another key on the same drive.</summary>
    public ItemPath ForKey(byte[] key) => new(Token, PrefixLength, KvPath.FromKey(key));

    public ItemPath Child(params string[] names) => new(Token, PrefixLength, [.. Names, .. names]);

    public override string ToString()
    {
        var marks = (MayBeOwn ? ".own" : "") + (IsKeyOnly ? ".key" : "");
        return KvPath.Join([$"{Token}.{PrefixLength}{marks}", .. Names]) + (IsFolderOnly ? "/" : "");
    }
}
