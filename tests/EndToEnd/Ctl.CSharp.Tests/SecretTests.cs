using System.Text;
using Harness;
using Kv.Ctl.CommandLine;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
public sealed class SecretTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [InlineData("password", "password", "text")]
    [InlineData(" password \n", " password ", "text")]
    [InlineData("\u00ef\u00bb\u00bfpassword\r\n", "password", "text")]
    [InlineData("begin\r\nend\r\n", "begin\r\nend\r\n", "text")]
    [InlineData("password\n\n", "password\n\n", "text")]
    [InlineData("\u00ff\n", "\u00ff\n", "bytes")]
    [InlineData("a\u0001b\n", "a\u0001b\n", "bytes")]
    public void Only_a_single_line_of_text_loses_its_line_break(string input, string stored, string type)
    {
        var secret = SecretInput.Interpret(Encoding.Latin1.GetBytes(input));

        Assert.Equal((stored, type), (Encoding.Latin1.GetString(secret.Value), secret.Type));
    }

    [Fact]
    public async Task A_secret_is_written_rotated_read_and_cleared()
    {
        Assert.Equal(new(0, "OK\n", ""), await PutAsync("marked1\n", "vault/a"));
        Assert.Equal("marked1", await _ctl.RunAsync("secret", "get", "vault/a"));
        await PutAsync("marked2\n", "vault/a", "--bytes");

        Assert.Equal("marked2\n", await _ctl.RunAsync("secret", "get", "vault/a"));
        Assert.DoesNotContain("marked", await _ctl.RunAsync("get", "vault/a"), StringComparison.Ordinal);
        Assert.Equal("1\n", await _ctl.RunAsync("secret", "clear", "vault/a"));
        await _ctl.RunAsync("del", "vault/a");
        Assert.Equal("1\n", await _ctl.RunAsync("secret", "clear", "vault/", "--prefix"));
    }

    [Fact]
    public async Task Several_files_become_secrets_in_one_revision()
    {
        var folder = Directory.CreateTempSubdirectory("kv-secrets-");
        var (key, certificate) = (Path.Join(folder.FullName, "a=key"), Path.Join(folder.FullName, "cert"));
        await File.WriteAllTextAsync(key, "first\nsecond\n");
        await File.WriteAllTextAsync(certificate, "line\n");
        string[] put = [$"--endpoints={servers.KvUrl}", "secret", "put", $"--file=pair/key={key}"];

        var twice = await KvCtl.TryAsync([.. put, $"--file=pair/key={certificate}"]);
        var stored = await KvCtl.TryAsync([.. put, $"--file=pair/cert={certificate}"]);

        folder.Delete(recursive: true);
        Assert.Contains("names the key pair/key twice", twice.Error, StringComparison.Ordinal);
        Assert.Equal(new(0, "OK\n", ""), stored);
        Assert.Equal("first\nsecond\n", await _ctl.RunAsync("secret", "get", "pair/key"));
        Assert.Equal("line", await _ctl.RunAsync("secret", "get", "pair/cert"));
        var fields = (await _ctl.RunAsync("get", "pair/", "--prefix", "-w", "fields")).Split('\n');
        Assert.Single(
            fields.Where(line => line.Contains("ModRevision", StringComparison.Ordinal)).Distinct());
    }

    [Theory]
    [InlineData("put wrong/a marked", "marked", "takes only a key")]
    [InlineData("put wrong/a", "\n", "the secret is empty")]
    [InlineData("put --file=wrong/a", "marked", "takes a key and a path")]
    [InlineData("put --file=wrong/a=missing-file", "marked", "cannot read the file for wrong/a")]
    [InlineData("put wrong/a --file=wrong/b=missing-file", "marked", "write each key before its path")]
    [InlineData("get wrong/a", "", "does not exist")]
    [InlineData("put wrong/a --rotate-by=soon", "marked", "2027-04-01 or 90d")]
    [InlineData("list wrong/a", "", "there is no secret")]
    [InlineData("clear wrong/a", "", "found no secret")]
    [InlineData("clear  --prefix", "", "the key is empty")]
    public async Task A_mistake_is_an_error_that_does_not_quote_the_secret(
        string words, string input, string cause)
    {
        var result = await KvCtl.TryWithInputAsync(
            input, [$"--endpoints={servers.KvUrl}", "secret", .. words.Split(' ')]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(cause, result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("marked", result.Error, StringComparison.Ordinal);
        Assert.Equal("", await _ctl.RunAsync("get", "wrong/a"));
    }

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Needs", "linux")]
    public async Task A_terminal_prompts_twice_and_does_not_show_the_secret()
    {
        var command = $"exec env TERM=dumb {KvCtl.InShell} --endpoints={servers.KvUrl} secret put typed/a";
        using var terminal = new RunningCommand("script", "-qec", command, "/dev/null");
        foreach (var prompt in new[] { "Secret for typed/a:", "again:" })
        {
            await terminal.WhenPrintedAsync(prompt);
            await terminal.TypeAsync("marked\r");
        }

        await terminal.WhenPrintedAsync("OK");

        var output = Encoding.UTF8.GetString((await terminal.FinishAsync()).Output);
        Assert.DoesNotContain("marked", output, StringComparison.Ordinal);
        Assert.Equal("marked", await _ctl.RunAsync("secret", "get", "typed/a"));
    }

    [Fact]
    public async Task Exec_refuses_a_secret_that_a_variable_cannot_hold()
    {
        await PutAsync("marked\0", "binary/KEY");

        var result = await KvCtl.TryAsync(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=binary/", "--", Cli.Program, "version");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("binary/KEY has a value that is not text", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("marked", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GITHUB_ACTIONS", "::add-mask::one\n::add-mask::100%25\netcdctl version")]
    [InlineData("TF_BUILD", "##vso[task.setsecret]one\n##vso[task.setsecret]100%AZP25\netcdctl version")]
    [InlineData("OTHER_SYSTEM", "")]
    public async Task Exec_masks_each_line_of_a_secret_but_only_in_a_pipeline(string system, string output)
    {
        await PutAsync("one\r\n\r\n  100%\r\n", "masked/KEY");
        await _ctl.RunAsync("put", "masked/PLAIN", "shown");
        Dictionary<string, string> job =
            new() { ["GITHUB_ACTIONS"] = "", ["TF_BUILD"] = "", [system] = "True" };

        var result = await KvCtl.TryAsync(
            job, $"--endpoints={servers.KvUrl}", "exec", "--mask", "--prefix=masked/", "--", Cli.Program,
            "version");

        Assert.Equal(output, result.Output.Split(": ")[0]);
        Assert.Equal(output.Length > 0, result.ExitCode == 0);
    }

    [Fact]
    public async Task A_role_shows_its_options()
    {
        using var json = new JsonClient(servers.KvUrl);
        await json.PostAsync("/v3/security/role", """{"role":"auditing","is_new":true,"enable":["audit"]}""");

        var shown = await _ctl.RunAsync("role", "get", "auditing");

        await _ctl.RunAsync("role", "delete", "auditing");
        Assert.StartsWith("Role auditing\nOption audit\n", shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mirror_ends_at_a_secret_and_names_it()
    {
        await _ctl.RunAsync("put", "mirrored/a", "1");
        var start = await _ctl.RevisionAsync();
        await PutAsync("marked", "mirrored/b");

        foreach (var revision in new[] { "0", start })
        {
            var (code, _, error) = await _ctl.TryAsync(
                "make-mirror", "--prefix=mirrored/", $"--rev={revision}", servers.OtherUrl);

            Assert.Equal(1, code);
            Assert.Contains("mirrored/b is a secret, which make-mirror", error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_mirror_passes_over_the_output_of_a_task()
    {
        await PutAsync("marked", "kv-tasks/mirrored/output");
        await PutAsync("marked", "kv-tasks/mirrored/password");

        var (_, _, error) =
            await _ctl.TryAsync("make-mirror", "--prefix=kv-tasks/mirrored/", servers.OtherUrl);

        Assert.Contains("mirrored/password is a secret", error, StringComparison.Ordinal);
    }

    private Task<CommandResult> PutAsync(string input, params string[] words) =>
        KvCtl.TryWithInputAsync(input, [$"--endpoints={servers.KvUrl}", "secret", "put", .. words]);
}
