using System;
using System.Collections;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>For keys and prefixes. An item of a drive, its PSPath and the output of Convert-Path stand for
/// their whole key, although their text is a path.</summary>
public sealed class KeyTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        WithoutPaths(inputData);

    internal static object? WithoutPaths(object? argument) =>
        KvValue.Plain(argument) is IList items && items.Cast<object?>().Any(static one => AsKey(one) != null)
            ? items.Cast<object?>().Select(static item => AsKey(item) ?? item).ToArray()
            : AsKey(argument) ?? argument;

    /// <summary>Returns null for an argument that is not a path. An object stays an object, so that
    /// PowerShell can still bind it to a parameter of its type.</summary>
    private static object? AsKey(object? argument) => KvValue.Plain(argument) switch
    {
        KvKey { Text: not null } item => item.Named(item.Key),
        KvFolder folder => folder.Named(folder.KeyPrefix),
        PSObject copy when copy.TypeNames.Contains($"Deserialized.{typeof(KvKey).FullName}") =>
            copy.Properties[nameof(KvKey.Key)]?.Value,
        string path when path.StartsWith(ItemPath.Qualifier, StringComparison.Ordinal) =>
            AsKey(ItemPath.Parse(path.Substring(ItemPath.Qualifier.Length))),
        string path when ItemPath.IsToken(path) && ConnectionToken.Find(path.Split('.')[0]) is not null =>
            AsKey(ItemPath.Parse(path)),
        _ => null,
    };

    /// <summary>Keeps a trailing slash, without which a prefix would select more keys.</summary>
    private static string AsKey(ItemPath path) => KvClusterItem.NameIn(
        ConnectionToken.Find(path.Token), KvText.Decode(path.IsFolderOnly ? path.Folder : path.Key));
}
