using Harness;
using Kv.Common.Net;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class InputLimitTests(TwoStores servers) : IDisposable
{
    private const string Zeros = "cat /dev/zero";

    private readonly string _folder = Directory.CreateTempSubdirectory("kv-input-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData(Zeros, "put key", "standard input exceeds the maximum size of 64 MiB")]
    [InlineData(Zeros, "put key --max-request-bytes=70000000", "the maximum size of 70000000 bytes")]
    [InlineData(Zeros, "txn", "standard input exceeds the maximum size of 64 MiB")]
    [InlineData("yes 'mod(\"a\") > \"0\"'", "txn", "exceeds the maximum of 50000 lines")]
    [InlineData(Zeros, "watch -i", "a line of standard input exceeds the maximum size of 64 MiB")]
    [InlineData(Zeros, "user add anna", "the password on standard input exceeds the maximum size of 64 KiB")]
    [InlineData(Zeros, "user passwd anna --interactive=false", "exceeds the maximum size of 64 KiB")]
    [InlineData(Zeros, "get key --user=anna", "exceeds the maximum size of 64 KiB")]
    [InlineData(Zeros, "set key", "standard input exceeds the maximum size of 64 MiB")]
    public async Task Endless_input_is_refused(string source, string command, string expected)
    {
        var result = await Command.TryAsync(
            "sh",
            ["-c", $"{source} | \"$@\" {command}", "sh", Cli.Program, $"--endpoints={servers.KvUrl}"]);

        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.Equal((int)ExitCode.InvalidInput, result.ExitCode);
    }

    [Fact]
    public async Task Too_many_watches_are_refused()
    {
        var input = string.Concat(Enumerable.Repeat("watch unused\n", 10_001));

        var result = await InProcess.RunAsync(
            input, KvCtl.WithLimits($"--endpoints={servers.KvUrl}", "watch", "-i"));

        Assert.Contains("exceeds the maximum of 10000 watches", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("--cacert=LINK")]
    [InlineData("--cert=LINK --key=/dev/null")]
    [InlineData("--cert=/dev/null --key=LINK")]
    [InlineData("--profile=LINK")]
    public async Task A_link_to_a_huge_file_is_refused(string flags)
    {
        var huge = Path.Combine(_folder, "huge");
        await File.WriteAllBytesAsync(huge, new byte[BoundedInput.FileBytesMax + 1]);
        var link = File.CreateSymbolicLink(Path.Combine(_folder, "link.kvprofile"), huge).FullName;
        var endpoint = servers.KvUrl.Replace("http:", "https:", StringComparison.Ordinal);

        var result = await new Cli(endpoint).TryAsync(
            ["get", "key", .. flags.Replace("LINK", link, StringComparison.Ordinal).Split(' ')]);

        Assert.Contains($"{link} exceeds the maximum size of 4 MiB", result.Error, StringComparison.Ordinal);
        Assert.Equal((int)ExitCode.BadArguments, result.ExitCode);
    }

    [Fact]
    public void Input_may_reach_the_limit_but_not_exceed_it()
    {
        Assert.Equal("12\n4", Read(BoundedInput.Whole, "12\n4"));
        Assert.Throws<InputTooLargeException>(() => Read(BoundedInput.Whole, "12\n45"));
        Assert.Equal("1234\n1234", Read(BoundedInput.PerLine, "1234\n1234"));
        Assert.Throws<InputTooLargeException>(() => Read(BoundedInput.PerLine, "1\n12345\n1"));

        static string Read(Func<Stream, string, long, Stream> limit, string text)
        {
            var source = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text));
            using var reader = new StreamReader(limit(source, "text", 4));
            return reader.ReadToEnd();
        }
    }
}
