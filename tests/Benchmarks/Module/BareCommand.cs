using System;
using System.Management.Automation;
using System.Net.Http;
using System.Text;
using System.Text.Json;

/// <summary>The minimum that a cmdlet must do to read a key: one request, without time limits, retries or
/// checks. loop.ps1 compiles this file.</summary>
[Cmdlet(VerbsCommon.Get, "Bare")]
public sealed class BareCommand : PSCmdlet
{
    private static readonly HttpClient Http = new(new HttpClientHandler
    {
        ServerCertificateCustomValidationCallback =
            HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
    });

    [Parameter(Position = 0)]
    public string Key { get; set; }

    public static void Connect(string url, string token)
    {
        Http.BaseAddress = new(url);
        Http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", token);
    }

    protected override void ProcessRecord()
    {
        var key = Convert.ToBase64String(Encoding.UTF8.GetBytes(Key));
        using var body = new StringContent($$"""{"key":"{{key}}"}""", Encoding.UTF8, "application/json");
        using var response = Http.PostAsync("/v3/kv/range", body).Result;
        using var json = JsonDocument.Parse(response.Content.ReadAsStream());
        var value = json.RootElement.GetProperty("kvs")[0].GetProperty("value").GetBytesFromBase64();
        WriteObject(Encoding.UTF8.GetString(value));
    }
}
