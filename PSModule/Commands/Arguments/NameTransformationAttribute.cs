using System;
using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>For names, keys and paths from the pipeline. PowerShell converts any object to text, so a status would become the
/// key "Healthy". This attribute leaves such objects to the other parameters.</summary>
public sealed class NameTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) is { } item && IsDescribed(item)
            ? throw new ArgumentTransformationMetadataException($"Expected text, not a {item.GetType().Name}.", new PSInvalidCastException())
            : KeyTransformationAttribute.WithoutPaths(inputData);

    /// <summary>True for output of this module whose text is no name, id, path or URL.</summary>
    private static bool IsDescribed(object item) =>
        item is not (string or Array or Enum or KvRow or KvFolder or KvLeader or KvLease or KvUser or KvRole or KvMember or KvNode or KvService or KvCertificate
            or KvCluster or KvDiscoveryMember or KvDiscoveryToken or KvTask)
        && item.GetType().Assembly == typeof(KvRow).Assembly;
}
