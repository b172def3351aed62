using System.Buffers;
using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class IdentityCommand() : CtlCommand("identity", "Prints the claims in the token of --identity, as JSON.")
{
    public override string Details => "It does not print or verify the token, and needs no cluster.";

    public override async Task RunAsync(Invocation run)
    {
        var source = run.Global.Identity(run.Parsed) ?? throw new CtlException(ExitCode.BadArguments, "specify --identity github, env:NAME or file:PATH");
        Invocation.Require(
            !source.IsKerberos, "a domain account has no token to print; klist shows its tickets");
        var token = await GetTokenAsync(source, run.Global.CommandTimeout(run.Parsed));
        var text = new ArrayBufferWriter<byte>();
        try
        {
            using var claims = JsonDocument.Parse(Base64Url.DecodeFromChars(token.Split('.')[1]));
            using var json = new Utf8JsonWriter(text, new() { Indented = run.Format != OutputFormat.Json, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
            claims.WriteTo(json);
        }
        catch (Exception problem) when (problem is FormatException or JsonException or InvalidOperationException)
        {
            throw new CtlException(ExitCode.Error, "the identity token is not a JSON Web Token");
        }

        run.Output.Write(text.WrittenSpan);
        run.Output.Line();
    }

    private static async Task<string> GetTokenAsync(IdentitySource source, TimeSpan timeout)
    {
        try
        {
            return await source.GetAsync(endpoint: "", timeout);
        }
        catch (AttemptException problem)
        {
            throw new CtlException(ExitCode.Error, problem.Message, problem);
        }
    }
}
