using System.Security.Authentication;
using System.Text.Json;
using Kv.Client.Transport;
using Kv.Node.Options;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Identity;

/// <summary>An issuer's public keys, and the text from which they were read.</summary>
internal sealed record KeySet(string Text, SecurityKey[] Keys)
{
    public SecurityKey[] WithId(string id) => id.Length == 0 ? Keys : Array.FindAll(Keys, key => key.KeyId == id);
}

/// <summary>Where an issuer's keys come from. Nothing in a token influences these requests. Unused paths are empty.</summary>
internal sealed record KeySource(string Url, string CaFile, string BearerTokenFile, string KeysFile)
{
    private const int BytesMax = 1 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public bool IsFile => KeysFile.Length > 0;

    /// <summary>Returns the previous keys if they have not changed.</summary>
    /// <exception cref="OptionsException">A local file is unusable.</exception>
    /// <exception cref="IOException">The issuer failed.</exception>
    public async Task<KeySet> ReadAsync(KeySet? previous, TimeProvider clock)
    {
        using var limit = new CancellationTokenSource(Timeout, clock);
        try
        {
            var text = IsFile ? ReadText(KeysFile) : await DownloadAsync(limit.Token);
            return text == previous?.Text ? previous : Parse(text);
        }
        // The libraries throw many types for malformed documents.
        catch (Exception problem) when (problem is not OptionsException)
        {
            var reason = limit.IsCancellationRequested ? $"no response within {Timeout.TotalSeconds} s"
                : problem is HttpRequestException or IOException ? problem.GetBaseException().Message
                : "expected a JSON Web Key Set with RSA or EC keys";
            throw IsFile ? new OptionsException($"{KeysFile}: {reason}") : new IOException(reason, problem);
        }
    }

    private static string ReadText(string path) => TextFile.Decode(IdentityFile.Read(path), Path.GetFileName(path));

    private static KeySet Parse(string text) =>
        new JsonWebKeySet(text).GetSigningKeys().Where(key => key is AsymmetricSecurityKey).ToArray() is { Length: > 0 } keys
            ? new(text, keys)
            : throw new InvalidDataException();

    private static async Task<string> GetAsync(HttpClient http, Uri url, CancellationToken token)
    {
        using var response = await http.GetAsync(url, token);
        var status = (int)response.StatusCode;
        return response.IsSuccessStatusCode
            ? await response.Content.ReadAsStringAsync(token)
            : throw new IOException($"{url.AbsoluteUri} returned HTTP {status}{(status is 401 or 403 ? "; check bearer-token-file" : "")}");
    }

    private async Task<string> DownloadAsync(CancellationToken token)
    {
        using var http = CreateClient();
        return await GetAsync(http, FindKeys(await GetAsync(http, new Uri($"{Url}/.well-known/openid-configuration"), token)), token);
    }

    private Uri FindKeys(string configuration)
    {
        try
        {
            var found = Claims.Parse(configuration);
            return found["issuer"]?.TrimEnd('/') != Url ? throw new IOException($"its OpenID configuration has the issuer {Claims.Quote(found["issuer"])}")
                : Uri.TryCreate(found["jwks_uri"], UriKind.Absolute, out var url) && url.Scheme == "https" ? url
                : throw new IOException("its OpenID configuration has no https URL in jwks_uri");
        }
        catch (JsonException)
        {
            throw new IOException("its OpenID configuration is not JSON");
        }
    }

    /// <summary>Reads the files each time, because Kubernetes replaces them.</summary>
    private HttpClient CreateClient()
    {
        var settings = new ClientSettings { Endpoints = [], Authorities = CaFile.Length > 0 ? [] : null };
        settings.Authorities?.ImportFromPem(ReadText(CaFile));
        var bearer = BearerTokenFile.Length > 0 ? ReadText(BearerTokenFile).Trim() : null;
        if (settings.Authorities is { Count: 0 } || bearer?.Any(char.IsControl) == true)
        {
            throw new OptionsException(settings.Authorities is { Count: 0 } ? $"{CaFile} has no certificate in PEM format" : $"{BearerTokenFile} must have one line");
        }

        var tls = ClientTls.Read(settings, (_, _, errors) => throw new AuthenticationException($"its certificate is not accepted ({errors}); check ca-file"));
        return new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = tls })
        {
            MaxResponseContentBufferSize = BytesMax,
            DefaultRequestHeaders = { Authorization = bearer is null ? null : new("Bearer", bearer), UserAgent = { new("kvnode", null) } },
        };
    }
}
