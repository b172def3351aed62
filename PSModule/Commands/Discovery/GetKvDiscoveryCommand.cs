using System;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Shows which members of a new cluster have registered under a discovery token.</summary>
[Cmdlet(VerbsCommon.Get, "KvDiscovery")]
[OutputType(typeof(KvDiscovery))]
public sealed class GetKvDiscoveryCommand : RegistryCommandBase
{
    /// <summary>The URLs of the tokens.</summary>
    [Parameter(Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("Discovery")]
    [ValidateNotNullOrEmpty]
    [NameTransformation]
    public string[]? Url { get; set; }

    /// <summary>The names of the expected members; the output lists those that have not registered.</summary>
    [Parameter(Position = 1)]
    [ValidateNotNullOrEmpty]
    public string[] Name { get; set; } = [];

    /// <inheritdoc/>
    protected override void ProcessRecord() => ForEach(Url!, text =>
    {
        WriteObject(Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? Ask(url, (registry, token) => registry.ReadAsync(url, Name, token))
            : throw KvConnectionException.Invalid(
                KvErrorId.EndpointInvalid,
                $"'{text}' is not the URL of a discovery token. New-KvDiscoveryToken creates one."));
    });
}
