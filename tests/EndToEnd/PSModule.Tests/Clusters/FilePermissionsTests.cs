// Replaces files that belong to other users or have access control lists. The Pester specs cover the cmdlets.

using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Harness;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

[Trait("Needs", "linux")]
[SupportedOSPlatform("linux")]
public sealed class FilePermissionsTests
{
    private const string AccessAcl = "system.posix_acl_access";

    /// <summary>user::rw-, user:4711:r--, group::---, mask::r--, other::---</summary>
    private static readonly byte[] Acl = Convert.FromHexString(
        "02000000" + "01000600FFFFFFFF" + "0200040067120000" + "04000000FFFFFFFF" + "10000400FFFFFFFF"
        + "20000000FFFFFFFF");

    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
    private readonly string _path;

    public FilePermissionsTests()
    {
        _path = Path.Combine(_folder, "web.json");
        File.WriteAllText(_path, "old");
        File.SetUnixFileMode(_path, Mode("640"));
    }

    [Fact]
    public void The_new_file_is_private_until_it_is_complete()
    {
        Assert.Equal(Mode("600"), AtomicFile.Write(_path, true, File.GetUnixFileMode));
        Assert.Equal(Mode("640"), File.GetUnixFileMode(_path));
    }

    [Fact]
    public void A_replaced_file_keeps_its_access_control_list()
    {
        Assert.Equal(0, SetAttribute(_path, AccessAcl, Acl, Acl.Length, 0));
        Replace();
        var kept = new byte[Acl.Length];
        Assert.Equal(Acl.Length, GetAttribute(_path, AccessAcl, kept, kept.Length));
        Assert.Equal(Acl, kept);
    }

    [Fact]
    public void A_replaced_file_does_not_gain_the_default_list_of_its_folder()
    {
        Assert.Equal(0, SetAttribute(_folder, "system.posix_acl_default", Acl, Acl.Length, 0));
        Replace();
        Assert.Equal(-1, GetAttribute(_path, AccessAcl, [], 0));
        Assert.Equal(Mode("640"), File.GetUnixFileMode(_path));
    }

    [Fact]
    public void Systems_without_statx_read_the_permissions_with_a_program()
    {
        var copy = _path + ".copy";
        AtomicFile.CreatePrivate(copy);
        Assert.True(UnixPermissions.ReadWithProgram(_path)!.TryApply(copy));
        Assert.Equal(Mode("640"), File.GetUnixFileMode(copy));
    }

    [Fact]
    [Trait("Tier", "system")]
    [Trait("Tier", "ci")]
    public async Task A_replaced_file_keeps_its_owner_and_group()
    {
        await Command.RunAsync("chown", "4711:4712", _path);
        Replace();
        Assert.Equal("4711:4712 640", (await Command.RunAsync("stat", "-c", "%u:%g %a", _path)).Trim());
    }

    [Fact]
    [Trait("Tier", "system")]
    [Trait("Tier", "ci")]
    public void A_file_whose_owner_cannot_be_kept_is_not_replaced()
    {
        // This user applies only to the current thread, which then cannot give files to root.
        const int user = 4711;
        var folder = Directory.CreateTempSubdirectory("kv-owner-").FullName;
        File.SetUnixFileMode(folder, Mode("777"));
        var path = Path.Combine(folder, "web.json");
        File.WriteAllText(path, "old");
        var root = SetFileSystemUser(user);
        try
        {
            var failure = Assert.Throws<KvValueException>(() => AtomicFile.Write(path, true, static _ => 0));
            Assert.Contains("same owner and group", failure.Message);
            Assert.Equal([path], Directory.GetFiles(folder));
            Assert.Equal("old", File.ReadAllText(path));
        }
        finally
        {
            _ = SetFileSystemUser(root);
            Directory.Delete(folder, true);
        }
    }

    private static UnixFileMode Mode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);

    private void Replace()
    {
        AtomicFile.Write(_path, true, static part =>
        {
            File.WriteAllText(part, "new");
            return part;
        });
        Assert.Equal("new", File.ReadAllText(_path));
    }

    [DllImport("libc", EntryPoint = "setxattr", BestFitMapping = false)]
    private static extern int SetAttribute(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string path,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string name,
        byte[] value,
        nint size,
        int flags);

    [DllImport("libc", EntryPoint = "getxattr", BestFitMapping = false)]
    private static extern nint GetAttribute(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string path,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string name,
        byte[] value,
        nint size);

    [DllImport("libc", EntryPoint = "setfsuid")]
    private static extern int SetFileSystemUser(int user);
}
