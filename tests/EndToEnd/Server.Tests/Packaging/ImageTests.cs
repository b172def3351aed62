using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests the container image of a release without a container engine. The tier chart runs the image
/// in pods.</summary>
[Trait("Tier", "packages")]
public sealed class ImageTests : IDisposable
{
    private static readonly string PackageImage = $"{Tools.Scripts}/package-image.sh";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-image-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("/app/default.kv")]
    [InlineData("/home/app/data", "--data-dir=/home/app/data")]
    public async Task A_node_and_etcdctl_run_in_the_image(string data, params string[] flags)
    {
        var image = await UnpackAsync();

        await AssertNodeRunsAsync(image, flags);

        Assert.True(Directory.Exists($"{image.Root}{data}/member"));
    }

    [Fact]
    public async Task The_image_has_the_programs_of_the_native_archive()
    {
        var image = await UnpackAsync();
        var archive = PackageTests.Only("kvnode-*-linux-x64.tar.gz");
        await Command.RunAsync("tar", "-C", _directory, "--strip-components=1", "-xzf", archive);

        foreach (var program in new[] { "kvnode", "kvctl", "createdump" })
        {
            await Command.RunAsync("cmp", $"{_directory}/{program}", $"{image.Root}/app/{program}");
        }
    }

    [Fact]
    public async Task The_image_has_its_name_ports_user_and_tools()
    {
        var image = await UnpackAsync();

        Assert.Equal(["docker.io/library/kvnode:latest"], image.Tags);
        Assert.Equal("amd64", image.Architecture);
        var ports = image.Settings["ExposedPorts"]!.AsObject().Select(port => port.Key);
        Assert.Equal(["2379/tcp", "2380/tcp"], ports.Order());
        Assert.Equal("1654 app app\n", await image.RunAsync("bash", "-euo", "pipefail", "-c", """
            touch /tmp/file
            tar -C /tmp -cz file | gzip -t
            find /tmp -name file | sed s/file/found/ | awk '{ print }' | grep -q found
            ps -p $$ >/dev/null
            test /var/run -ef /run
            sh -c 'echo $(id -u) $(id -un) $(id -gn)'
            """));
        Assert.Empty(await Command.RunAsync("find", image.Root, "-type", "f", "-perm", "/6000"));
    }

    [Fact]
    public async Task The_image_trusts_public_authorities_through_the_bundle_and_the_folder()
    {
        const string Authority = "/usr/share/ca-certificates/mozilla/Amazon_Root_CA_1.crt";
        var image = await UnpackAsync();

        foreach (var other in new[] { "-no-CAfile", "-no-CApath" })
        {
            var verified = await image.RunAsync("openssl", "verify", "-no-CAstore", other, Authority);
            Assert.Equal($"{Authority}: OK\n", verified);
        }
    }

    [Fact]
    public async Task A_derived_image_can_add_an_authority_and_keeps_the_public_ones()
    {
        var image = await UnpackAsync();
        var bundle = $"{image.Root}/etc/ssl/certs/ca-certificates.crt";
        var before = await File.ReadAllTextAsync(bundle);
        using var company = new TestCertificates(_directory);
        File.Copy(company.AuthorityFile, $"{image.Root}/usr/local/share/ca-certificates/company.crt");

        await Command.RunAsync("env", "-u", "TMPDIR", "chroot", image.Root, "update-ca-certificates");

        var after = await File.ReadAllTextAsync(bundle);
        Assert.Equal(before.Split("-----BEGIN").Length + 1, after.Split("-----BEGIN").Length);
    }

    [Fact]
    public async Task Scanners_find_the_distribution_and_its_packages()
    {
        var image = await UnpackAsync();

        Assert.Contains("ID=debian", await image.RunAsync("cat", "/etc/os-release"));
        Assert.Equal(
            "installed glibc\ninstalled openssl\n",
            await Command.RunAsync(
                "dpkg-query",
                $"--admindir={image.Root}/var/lib/dpkg",
                "--showformat=${db:Status-Status} ${source:Package}\n",
                "--show",
                "libc6",
                "libssl3t64"));
    }

    [Fact]
    public async Task KV_BASE_IMAGE_replaces_the_base()
    {
        var released = await UnpackAsync();
        var port = Ports.FreeOne();
        var program = $"{DocsPage.Repository}/tests/EndToEnd/Server.Tests/Packaging/registry.py";
        using var registry = ServerProcess.Start("python3", [program, $"{port}", released.LayerFiles[0]]);
        await registry.WhenLoggedAsync("listening");

        var archive = $"{_directory}/other.tar";
        await Command.RunAsync(
            "env", $"KV_BASE_IMAGE=localhost:{port}/base:1", PackageImage, $"{released.Root}/app", archive);

        var image = await UnpackedImage.FromAsync(archive, $"{_directory}/other");
        Assert.Contains("FROM_BASE=1", image.Variables);
        Assert.Equal(2, image.LayerFiles.Length);
        await AssertNodeRunsAsync(image);
    }

    [Fact]
    public async Task A_build_that_needs_an_installed_runtime_is_rejected()
    {
        var result = await Command.TryAsync(PackageImage, Tools.Portable, $"{_directory}/image.tar");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("needs an installed .NET", result.Error);
    }

    private static async Task AssertNodeRunsAsync(UnpackedImage image, params string[] flags)
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        using var node = ServerProcess.Start("/usr/bin/env",
        [
            .. image.Enter, .. image.StartCommand, .. flags,
            $"--listen-client-urls=http://0.0.0.0:{ports[0]}", $"--advertise-client-urls={url}",
            $"--listen-peer-urls=http://127.0.0.1:{ports[1]}",
        ]);
        await node.WhenReadyAsync();

        string[] etcdctl = ["etcdctl", .. EtcdCtl.TimeoutFlags, $"--endpoints={url}"];
        await image.RunAsync([.. etcdctl, "put", "a", "1"]);
        Assert.Equal("a\n1\n", await image.RunAsync([.. etcdctl, "get", "a"]));
        node.Terminate();
        Assert.Equal(0, await node.WhenExitedAsync());
    }

    private Task<UnpackedImage> UnpackAsync() =>
        UnpackedImage.FromAsync(PackageTests.Only("kvnode-*-image.tar"), $"{_directory}/image");
}
