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
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [NameTransformation]
    public string[]? Url { get; set; }

    /// <summary>The names of the expected members; the output lists those that have not registered.</summary>
    [Parameter(Position = 1)]
    [NotEmpty]
    public string[] Name { get; set; } = [];

    private protected override void ProcessItem() => ForEach(Url!, text =>
    {
        WriteObject(Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? Ask(url, (registry, token) => registry.ReadAsync(url, Name, token))
            : throw KvConnectionException.Invalid(
                KvErrorId.EndpointInvalid,
                $"'{text}' is not the URL of a discovery token. New-KvDiscoveryToken creates one."));
    });
}
