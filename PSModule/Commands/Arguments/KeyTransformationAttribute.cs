using System;
using System.Collections;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;
using Kv.PowerShell.Provider;

namespace Kv.PowerShell.Commands;

/// <summary>For keys and prefixes. An item of a drive, its PSPath and the output of Convert-Path stand for
/// their whole key, although their text is a path.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class KeyTransformationAttribute : ArgumentTransformationAttribute
{
    private const string Qualifier = $@"Kv\{KvStoreProvider.ProviderName}::";

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        WithoutPaths(inputData);

    internal static object? WithoutPaths(object? argument) =>
        KvValue.Plain(argument) is IList items && items.Cast<object?>().Any(static one => AsKey(one) != null)
            ? items.Cast<object?>().Select(static item => AsKey(item) ?? item).ToArray()
            : AsKey(argument) ?? argument;

    /// <summary>Returns null for an argument that is not a path. An item stays an object, so that PowerShell
    /// binds it to the same parameter as an object from Get-KvKey.</summary>
    private static object? AsKey(object? argument) => KvValue.Plain(argument) switch
    {
        KvClusterItem { DrivePath: not null } item => item.WithoutPath(),
        string path when path.StartsWith(Qualifier, StringComparison.Ordinal) =>
            AsKey(path.Substring(Qualifier.Length)),
        string path when ItemPath.IsToken(path) && ConnectionToken.Find(path.Split('.')[0]) is { } origin =>
            AsKey(ItemPath.Parse(path), origin),
        _ => null,
    };

    /// <summary>Keeps a trailing slash, without which a prefix would select more keys.</summary>
    private static string AsKey(ItemPath path, KvConnection origin) =>
        KvClusterItem.NameIn(origin, KvText.Decode(path.IsFolderOnly ? path.Folder : path.Key));
}
