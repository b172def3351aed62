using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets the metrics of nodes from /metrics.</summary>
[Cmdlet(VerbsCommon.Get, "KvMetric", DefaultParameterSetName = ByName)]
[OutputType(typeof(KvMetric))]
public sealed class GetKvMetricCommand : KvReadCommandBase
{
    private const int Ok = 200;

    /// <summary>The names of the metrics, with wildcards. By default, all metrics.</summary>
    [Parameter(ParameterSetName = ByConnection, Position = 0)]
    [Parameter(ParameterSetName = ByName, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [NotEmpty]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    /// <summary>The nodes to read from. By default, all endpoints of the connection.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? Endpoint { get; set; }

    private protected override void Read()
    {
        var patterns = Name.Select(static n => new WildcardPattern(n, WildcardOptions.IgnoreCase | WildcardOptions.CultureInvariant)).ToList();
        ForEach(Endpoint ?? Used.Endpoint, text =>
        {
            var endpoint = KvEndpoint.Parse(text);
            var metrics = Send((client, call) => ReadAsync(client, endpoint, call));
            WriteObject(MetricsText.Read(metrics, endpoint.Text).Where(m => patterns.Exists(p => p.IsMatch(m.Name))), true);
        });
    }

    private static async Task<string> ReadAsync(KvClient client, KvEndpoint endpoint, KvCall call)
    {
        var (status, text) = await client.GetAsync(endpoint, Page.Metrics, call).ConfigureAwait(false);
        var failure = $"{endpoint.Text} returned HTTP {status} for {Page.Metrics.Path}.";
        return status == Ok ? text : throw new KvProtocolException(failure) { Endpoint = endpoint.Text };
    }
}
