using System.Text.RegularExpressions;
using Harness;
using Kv.Ctl.Commands;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
public sealed class ExecTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Fact]
    public async Task The_recipe_passes_keys_and_arguments_unchanged_and_returns_the_exit_code()
    {
        await _ctl.RunAsync("put", "env/DB_HOST", "a b;$c");
        await _ctl.RunAsync("put", "env/", "ignored");
        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs/recipes.md"));
        var recipe = Regex.Match(page, "^kvctl (exec .*) ./server (.*)$", RegexOptions.Multiline).Groups;
        string[] words = [recipe[2].Value, "", "a \"b\"", "--", "--help", "*"];

        var result = await KvCtl.TryAsync(
        [
            $"--endpoints={servers.KvUrl}", .. recipe[1].Value.Split(' '),
            "sh", "-c", "printf '<%s>' \"$DB_HOST\" \"$@\"; exit 3", "sh", .. words,
        ]);

        Assert.Equal(new(3, string.Concat(words.Prepend("a b;$c").Select(word => $"<{word}>")), ""), result);
    }

    [Fact]
    public async Task The_program_takes_the_place_of_kvctl_and_so_gets_its_signals()
    {
        await _ctl.RunAsync("put", "signals/A", "1");
        using var process = KvCtl.Begin(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=signals", "--",
            "sh", "-c", "trap 'exit 7' TERM; yes | head -1; echo $$; while :; do sleep 0.1; done");
        await process.StandardOutput.ReadLineAsync();
        Assert.Equal($"{process.Id}", await process.StandardOutput.ReadLineAsync());

        process.Terminate();

        await process.WaitForExitAsync().WaitAsync(Eventually.Patience);
        // If the program inherited an ignored SIGPIPE, "yes" would report a broken pipe.
        Assert.Equal((7, ""), (process.ExitCode, await process.StandardError.ReadToEndAsync()));
    }

    [Fact]
    public async Task Every_allow_flag_counts()
    {
        await _ctl.RunAsync("put", "allowed/PYTHONPATH", "a");
        await _ctl.RunAsync("put", "allowed/NODE_OPTIONS", "b");

        var output = await KvCtl.RunAsync(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=allowed/", "--allow=PYTHONPATH",
            "--allow=NODE_OPTIONS", "--", "printenv", "PYTHONPATH", "NODE_OPTIONS");

        Assert.Equal("a\nb\n", output);
    }

    [Fact]
    public async Task The_program_does_not_start_without_keys_or_with_a_key_that_selects_code()
    {
        string[] exec = [$"--endpoints={servers.KvUrl}", "exec", "--prefix=unsafe/"];
        string[] program = ["--", "printenv", "PYTHONPATH"];
        Assert.Contains(
            "no keys", (await KvCtl.TryAsync([.. exec, .. program])).Error, StringComparison.Ordinal);
        await _ctl.RunAsync("put", "unsafe/PYTHONPATH", "/opt/lib");

        var refused = await KvCtl.TryAsync([.. exec, .. program]);

        Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("--allow PYTHONPATH", refused.Error, StringComparison.Ordinal);
        Assert.Equal("/opt/lib\n", await KvCtl.RunAsync([.. exec, "--allow=PYTHONPATH", .. program]));
    }

    [Theory]
    [InlineData("PATH", "x", "which code runs")]
    [InlineData("Path", "x", "which code runs")]
    [InlineData("LD_PRELOAD", "x", "which code runs")]
    [InlineData("DOTNET_STARTUP_HOOKS", "x", "which code runs")]
    [InlineData("_JAVA_OPTIONS", "x", "which code runs")]
    [InlineData("CATALINA_OPTS", "x", "which code runs")]
    [InlineData("PATH=/tmp:", "x", "not the name of a variable")]
    [InlineData("BASH_FUNC_ls%%", "x", "not the name of a variable")]
    [InlineData("db/host", "x", "not the name of a variable")]
    [InlineData("A", "x\0y", "not text")]
    public void A_key_is_refused(string name, string value, string reason) =>
        Assert.Contains(reason, KeyVariables.FindProblem(name, value, ["OTHER"]), StringComparison.Ordinal);

    [Theory]
    [InlineData("DB_PATH")]
    [InlineData("DOTNET_ENVIRONMENT")]
    [InlineData("ConnectionStrings__kv")]
    public void An_ordinary_setting_is_accepted(string name) =>
        Assert.Null(KeyVariables.FindProblem(name, "", []));
}
