using Harness;
using Kv.Ctl.Exec;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
public sealed class ExecFilesTests(TwoStores servers) : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Cli _ctl = new(servers.KvUrl);
    private readonly string _root = Directory.CreateTempSubdirectory("kv-files-").FullName;

    private string Run => Path.Join(_root, "run");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("", "600 700 700")]
    [InlineData("--mode=0640", "640 750 750")]
    public async Task Keys_are_files_byte_for_byte_until_the_program_ends(string flag, string modes)
    {
        await File.WriteAllBytesAsync($"{_root}/pfx", [0xff, 0, 10]);
        await _ctl.RunAsync("secret", "put", $"--file=files/tls/sub/site.pfx={_root}/pfx");
        await _ctl.RunAsync("put", "files/A", "1");
        const string Script = """
            cmp "$0/pfx" "$0/run/sub/site.pfx" && cd "$0/run" && ! env | grep -q '^tls' &&
            echo $A $(stat -L -c %a sub/site.pfx sub .) && exit 3
            """;

        var result = await ExecAsync($"--prefix=files/ --files=tls/={Run} {flag}", "sh", "-c", Script, _root);

        Assert.Equal(new(3, $"1 {modes}\n", ""), result);
        Assert.False(Path.Exists(Run));
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("f1/tls/../../out", "--prefix=f1 --files=tls/=RUN", "cannot be a file in")]
    [InlineData("f2/tls/a", "--prefix=f2 --files=f2/tls/=RUN", "must be relative to --prefix")]
    [InlineData("f8/t f8/t/x", "--prefix=f8 --files=/=RUN", "because the key t/x needs a directory")]
    [InlineData("f3/tls/a", "--prefix=f3 --files=RUN", "such as tls/=/run/web")]
    [InlineData("f4/a", "--prefix=f4 --mode=0640", "--mode needs --files")]
    [InlineData("f5/a", "--prefix=f5 --files=/=RUN --mode=4755", "octal permissions")]
    [InlineData("f6/a", "--prefix=f6 --files=/=RUN --signal=HUP", "--signal needs --watch")]
    [InlineData("f7/a", "--prefix=f7 --files=/=RUN --watch --signal=KILL", "one of HUP")]
    public async Task The_program_does_not_start_with_a_wrong_name_or_flag(
        string keys, string flags, string why)
    {
        foreach (var key in keys.Split(' '))
        {
            await _ctl.RunAsync("put", key, "1");
        }

        var result = await ExecAsync(flags.Replace("RUN", Run, StringComparison.Ordinal), "echo", "started");

        Assert.Equal((true, ""), (result.ExitCode > 0, result.Output));
        Assert.Contains(why, result.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    [Theory]
    [InlineData("..")]
    [InlineData("../a")]
    [InlineData("a/../b")]
    [InlineData("./a")]
    [InlineData("/etc/a")]
    [InlineData("a//b")]
    [InlineData("a/")]
    [InlineData("a\0")]
    [InlineData("a\nb")]
    [InlineData("..kv-files")]
    public void A_name_must_be_a_plain_path(string name) => Assert.False(FileDirectory.IsPlainPath(name));

    [Fact]
    public void All_files_change_when_a_version_is_published_and_other_files_stay()
    {
        File.WriteAllText(Path.Join(_root, "mine"), "mine");
        using (var directory = new FileDirectory(_root, Private))
        {
            directory.Stage(Files("key=1 cert=1 old/a=1"));
            directory.Publish();
            directory.Stage(Files("key=2 cert=2 .new=2"));
            Assert.Equal("cert=1 key=1 mine=mine old/a=1", Content());

            directory.Publish();

            Assert.Equal(".new=2 cert=2 key=2 mine=mine", Content());
            Assert.Throws<IOException>(() => directory.Stage(Files("mine=3")));
            var second = Assert.Throws<IOException>(() => new FileDirectory(_root, Private));
            Assert.Contains("another kvctl uses", second.Message, StringComparison.Ordinal);
        }

        Assert.Equal(["mine"], Directory.GetFileSystemEntries(_root).Select(Path.GetFileName));
        Assert.Equal("mine=mine", Content());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_next_start_removes_the_files_of_a_killed_kvctl()
    {
        await _ctl.RunAsync("put", "killed/old", "secret");
        await _ctl.RunAsync("put", "later/new", "1");
        using var killed = KvCtl.Begin(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=killed", $"--files=/={_root}", "--",
            "sh", "-c", "echo started; read line");
        await EtcdCtl.LineAsync(killed);
        killed.Kill();
        await killed.WaitForExitAsync();

        var result = await ExecAsync($"--prefix=later --files=/={_root}", "ls", _root);

        Assert.Equal(new(0, "new\n", ""), result);
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    private static Dictionary<string, byte[]> Files(string text) => text.Split(' ')
        .Select(pair => pair.Split('='))
        .ToDictionary(pair => pair[0], pair => System.Text.Encoding.UTF8.GetBytes(pair[1]));

    private string Content() => string.Join(' ', Directory.GetFiles(_root, "*", SearchOption.AllDirectories)
        .Select(path => Path.GetRelativePath(_root, path).Replace('\\', '/'))
        .Where(name => !name.StartsWith("..kv-", StringComparison.Ordinal))
        .Order(StringComparer.Ordinal)
        .Select(name => $"{name}={File.ReadAllText(Path.Join(_root, name))}"));

    private Task<CommandResult> ExecAsync(string flags, params string[] program) => KvCtl.TryAsync(
        [$"--endpoints={servers.KvUrl}", "exec", .. flags.TrimEnd().Split(' '), "--", .. program]);
}
