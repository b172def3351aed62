using System.IO.Compression;
using System.Net;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests.Packaging;

/// <summary>Tests sign-release.sh with the real module, and its cases with a small archive.</summary>
[Trait("Tier", "packages")]
public sealed class SigningTests : IClassFixture<Publisher>, IDisposable
{
    private const string Password = "pä$$ \"word\"";
    private const string Sign = "scripts/sign-release.sh";
    private const string WithPfx = "--certificate company.pfx --password-file password.txt";
    private const string Export = "openssl pkcs12 -export -in company.pem -out company.pfx";

    private static readonly Dictionary<string, string> WithSigner = new()
    {
        ["SIGNER"] = $"{DocsPage.Repository}/artifacts/signing/usr/bin",
        ["PASSWORD"] = Password,
    };

    private readonly ReleaseClone _clone = new();
    private readonly Publisher _publisher;

    public SigningTests(Publisher publisher)
    {
        _publisher = publisher;
        File.WriteAllText(_clone.PathOf("root.crt"), publisher.Root.ExportCertificatePem());
        File.WriteAllText(_clone.PathOf("company.pem"), publisher.PemOf(publisher.Issue()));
        File.WriteAllText(_clone.PathOf("password.txt"), $"{Password}\n");
    }

    public void Dispose() => _clone.Dispose();

    [Fact]
    public async Task The_signed_module_has_valid_signatures_and_works()
    {
        var module = PackageTests.Only($"Kv.{ReleaseClone.Version}.nupkg");
        File.Copy(module, _clone.PathOf($"release/{Path.GetFileName(module)}"));
        File.Copy(PackageTests.Only("SHA256SUMS"), _clone.PathOf("release/SHA256SUMS"));

        await RunAsync($"{Export} -passout env:PASSWORD; {Sign} {WithPfx} release");

        await RunAsync($"unzip -q release/*.nupkg -d signed; unzip -q '{module}' -d original");
        var files = await RunAsync("cd signed; find . -name '*.ps*1*' -o -name 'Kv*.dll' -o -name '*.exe'");
        Assert.Contains("./Kv.Format.ps1xml", files, StringComparison.Ordinal);
        foreach (var file in files.TrimEnd().Split('\n').Append("kvnode/kvnode.dll").Append("Tomlyn.dll"))
        {
            await VerifyAsync($"signed/{file}");
        }

        // Newtonsoft.Json has the signature of its publisher.
        await RunAsync("cmp {original,signed}/Newtonsoft.Json.dll; test -x signed/kvnode/kvctl");
        await PackageTests.ModuleRunsAsync(_clone.PathOf("release"), _clone.PathOf("home"));
    }

    [Fact]
    public async Task The_commands_in_the_manual_verify_a_release_and_notice_a_change()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs/signing.md"));
        var verify = $"cd release; {Regex.Match(page, "(?s)openssl cms -verify.*?(?=```)").Value}";
        await WriteReleaseAsync();
        await RunAsync($"{Sign} --certificate company.pem release; cp root.crt release");

        Assert.Matches(@"linux-x64.tar.gz: OK\n(.|\n)*CN ?= ?Example Corp\n$", await RunAsync(verify));
        await RunAsync("cd release; echo >>kvnode-linux-x64.tar.gz; sha256sum kvnode-* >SHA256SUMS");
        Assert.NotEqual(0, (await TryAsync(verify)).ExitCode);
    }

    [Theory]
    [InlineData($"{Export} -passout env:PASSWORD -legacy", WithPfx)]
    [InlineData($"{Export} -passout pass:", "--certificate company.pfx")]
    [InlineData($"{Export} -passout env:PASSWORD; printf %s \"$PASSWORD\" >password.txt", WithPfx)]
    [InlineData($"{Export} -passout env:PASSWORD; sed -i 's/^/\\xef\\xbb\\xbf/; s/$/\\r/' *.txt", WithPfx)]
    [InlineData(
        $"{Export} -passout env:PASSWORD; echo \"$PASSWORD\"$'\\r' | iconv -f UTF-8 -t UTF-16 >password.txt",
        WithPfx)]
    [InlineData("sed -i '1s/^/\\xef\\xbb\\xbf/; s/$/\\r/' company.pem", "--certificate company.pem")]
    [InlineData(
        "{ sed /PRIVATE/Q company.pem; openssl pkey -in company.pem -aes256 -passout env:PASSWORD; } >a.pem",
        "--certificate a.pem --password-file password.txt")]
    public async Task Certificates_and_passwords_are_read_as_people_save_them(string prepare, string options)
    {
        await WriteReleaseAsync();

        await RunAsync($"{prepare}; {Sign} {options} release");

        await VerifyArchiveAsync();
    }

    [Fact]
    public async Task A_second_publisher_replaces_the_signatures()
    {
        using var other = new Publisher();
        await File.WriteAllTextAsync(_clone.PathOf("other.pem"), other.PemOf(other.Issue()));
        await WriteReleaseAsync();

        await RunAsync($"{Sign} --certificate other.pem release; {Sign} --certificate company.pem release");

        await VerifyArchiveAsync();
    }

    [Fact]
    public async Task No_command_line_and_no_output_has_the_password()
    {
        await WriteReleaseAsync();
        await RunAsync($"{Export} -passout env:PASSWORD");
        foreach (var tool in new[] { "openssl", "osslsigncode" })
        {
            await File.WriteAllTextAsync(
                _clone.PathOf($"spies/{tool}"),
                $"#!/bin/sh\necho \"{tool} $*\" >>\"$CALLS\"\nPATH=${{PATH#*:}} exec {tool} \"$@\"\n");
        }

        var output = await RunAsync(
            $"chmod +x spies/*; export CALLS=$PWD/calls; PATH=$PWD/spies:$PATH {Sign} {WithPfx} release 2>&1");

        var calls = await File.ReadAllTextAsync(_clone.PathOf("calls"));
        Assert.Contains("osslsigncode sign", calls, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, calls + output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_timestamp_keeps_the_signatures_valid_after_the_certificate_has_expired()
    {
        await WriteReleaseAsync();
        var url = $"http://127.0.0.1:{Ports.Free(1)[0]}/";
        using var server = new HttpListener { Prefixes = { url } };
        server.Start();
        var serving = ServeTimestampsAsync(server, requests: 2);

        await RunAsync($"no_proxy=127.0.0.1 {Sign} --certificate company.pem --timestamp {url} release");

        await serving;
        var later = DateTimeOffset.UtcNow.AddDays(3).ToUnixTimeSeconds();
        await VerifyArchiveAsync($"-TSA-CAfile root.crt -time {later}");
    }

    [Theory]
    [InlineData("echo wrong >password.txt", "cannot read a private key from company.pfx")]
    [InlineData("rm password.txt", "password.txt is not a readable file")]
    [InlineData("cp root.crt company.pfx", "cannot read a private key from company.pfx")]
    [InlineData("openssl pkey -in company.pem >company.pfx", "has no certificate that belongs to its")]
    [InlineData("echo >>release/kvnode-win-x64.zip", "kvnode-win-x64.zip does not match SHA256SUMS")]
    [InlineData("cp company.pem release", "company.pem does not match SHA256SUMS")]
    [InlineData("rm release/SHA256SUMS", "release has no SHA256SUMS")]
    public async Task Wrong_files_are_refused(string change, string error)
    {
        await WriteReleaseAsync();
        await RunAsync($"{Export} -passout env:PASSWORD; {change}");

        await AssertRefusedAsync($"{Sign} {WithPfx} release", error);
    }

    [Fact]
    public async Task A_timestamp_server_that_is_down_leaves_the_release_unchanged()
    {
        await WriteReleaseAsync();
        var url = $"http://127.0.0.1:{Ports.Free(1)[0]}/";

        await AssertRefusedAsync(
            $"no_proxy=127.0.0.1 {Sign} --certificate company.pem --timestamp {url} release", "cannot sign");
    }

    [Theory]
    [InlineData(Publisher.CodeSigning, -2, -1, "the certificate expired on")]
    [InlineData(Publisher.CodeSigning, 1, 2, "the certificate is not valid until")]
    [InlineData(Publisher.TimeStamping, -1, 1, "the certificate is not for code signing")]
    public async Task The_release_script_refuses_an_unusable_certificate_before_the_build(
        string usage, int firstDay, int lastDay, string error)
    {
        await WriteReleaseAsync();
        var certificate = _publisher.PemOf(_publisher.Issue(usage, firstDay, lastDay));
        await File.WriteAllTextAsync(_clone.PathOf("keys/bad.pem"), certificate);
        await RunAsync("ln -sf /bin/true scripts/dev/install.sh; ln -sf /bin/false scripts/package.sh");

        await AssertRefusedAsync("cd keys; ../scripts/release.sh --certificate bad.pem linux-x64", error);
    }

    private async Task AssertRefusedAsync(string command, string error)
    {
        var before = await RunAsync("sha256sum release/*");

        var result = await TryAsync(command);

        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal(before, await RunAsync("sha256sum release/*"));
    }

    /// <summary>Writes an archive for Windows with the module's kvctl.exe and a script.</summary>
    private async Task WriteReleaseAsync()
    {
        using (var module = ZipFile.OpenRead(PackageTests.Only($"Kv.{ReleaseClone.Version}.nupkg")))
        {
            module.GetEntry("kvnode/kvctl.exe")!.ExtractToFile(_clone.PathOf("files/a folder/kvctl.exe"));
        }

        File.Copy($"{Tools.Scripts}/install-service.ps1", _clone.PathOf("files/a folder/install.ps1"));
        ZipFile.CreateFromDirectory(_clone.PathOf("files"), _clone.PathOf("release/kvnode-win-x64.zip"));
        await RunAsync("cd release; echo linux >kvnode-linux-x64.tar.gz; sha256sum kvnode-* >SHA256SUMS");
    }

    private async Task VerifyArchiveAsync(string options = "")
    {
        await RunAsync("unzip -q release/*.zip -d signed; cd release; sha256sum --check SHA256SUMS");
        await VerifyAsync("signed/a folder/kvctl.exe", options);
        await VerifyAsync("signed/a folder/install.ps1", options);
    }

    private async Task VerifyAsync(string file, string options = "") => Assert.Contains(
        "Signature verification: ok",
        await RunAsync($"osslsigncode verify -CAfile root.crt {options} -in '{file}'"),
        StringComparison.Ordinal);

    private async Task ServeTimestampsAsync(HttpListener server, int requests)
    {
        var certificate = _publisher.Issue(Publisher.TimeStamping, -1, 10);
        await File.WriteAllTextAsync(_clone.PathOf("tsa/all.pem"), _publisher.PemOf(certificate));
        await File.WriteAllTextAsync(_clone.PathOf("tsa/signer.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(
            _clone.PathOf("tsa/tsa.cnf"),
            "[tsa]\nserial=serial\nsigner_digest=sha256\ndefault_policy=1.2.3\ndigests=sha256\n");
        for (var i = 0; i < requests; i++)
        {
            var call = await server.GetContextAsync();
            await using (var query = File.Create(_clone.PathOf("tsa/query")))
            {
                await call.Request.InputStream.CopyToAsync(query);
            }

            await RunAsync("cd tsa; openssl ts -reply -config tsa.cnf -section tsa -queryfile query "
                + "-signer signer.crt -inkey all.pem -chain all.pem -out reply");
            call.Response.ContentType = "application/timestamp-reply";
            call.Response.Close(await File.ReadAllBytesAsync(_clone.PathOf("tsa/reply")), willBlock: true);
        }
    }

    private Task<string> RunAsync(string commands) =>
        _clone.RunAsync($"PATH=$SIGNER:$PATH; {commands}", WithSigner);

    private Task<CommandResult> TryAsync(string commands) =>
        _clone.TryAsync($"PATH=$SIGNER:$PATH; {commands}", WithSigner);
}
