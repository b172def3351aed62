using System;
using System.ComponentModel;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

/// <summary>The owner, group and mode of a file, and on Linux its access control list. The result of the
/// function stat has another layout on each system and processor, so this class uses statx. Where that is
/// missing, as on macOS and old Linux systems, it runs the program stat.</summary>
internal sealed class UnixPermissions(uint owner, uint group, uint mode, byte[]? acl) : FilePermissions
{
    /// <summary>Mode 777. As after a write to the file itself, the setuid and setgid bits are gone.</summary>
    private const uint AccessBits = 0x1FF;

    /// <summary>Mode 700.</summary>
    private const uint OwnerBits = 0x1C0;

    private const int NotPermitted = 1;
    private const int InvalidArgument = 22;
    private const int NoSuchAttribute = 61;
    private const int NotSupported = 95;

    private static readonly bool IsLinux = RuntimeInformation.IsOSPlatform(OSPlatform.Linux);
    private static readonly byte[] AclName = Native("system.posix_acl_access");

    /// <summary>False for a folder, a pipe, a socket or a device.</summary>
    public bool IsRegularFile => (mode & 0xF000) == 0x8000;

    private uint Mode => mode & AccessBits;

    private (uint Owner, uint Group) Ids => (owner, group);

    private bool HasAcl => acl is not null;

    /// <summary>Returns null for a link whose target does not exist.</summary>
    public static UnixPermissions? Read(string path) =>
        (IsLinux ? ReadWithStatX(path) : null) ?? ReadWithProgram(path);

    public UnixPermissions ForOwnerOnly() => new(owner, group, mode & OwnerBits, acl: null);

    /// <summary>Sets the group before the mode, which would otherwise admit the wrong group. Changes only
    /// the differences, because file systems such as FAT refuse all changes.</summary>
    public override bool TryApply(string path)
    {
        var name = Native(path);
        var current = Read(path) ?? throw new FileNotFoundException($"'{path}' no longer exists.");
        if (current.Ids != Ids && ChangeOwner(name, owner, group) != 0)
        {
            // In a container, an owner that has no id there is an invalid argument.
            var error = Marshal.GetLastWin32Error();
            return error is NotPermitted or InvalidArgument ? false : throw Failure(path);
        }

        // A new file inherits the default list of its folder, which may admit more users.
        var aclResult = acl is not null ? SetAttribute(name, AclName, acl, acl.Length, 0)
            : current.HasAcl ? RemoveAttribute(name, AclName)
            : 0;
        if (aclResult != 0 || (current.Mode != Mode && UnixNative.ChangeMode(path, Mode) != 0))
        {
            throw Failure(path);
        }

        return true;
    }

    /// <summary>Reads the permissions with the program stat. Returns null if the path is a broken
    /// link.</summary>
    internal static UnixPermissions? ReadWithProgram(string path)
    {
        if (AtomicFile.Target(path) is null)
        {
            return null;
        }

        string[] arguments = IsLinux ? ["-L", "-c", "%u %g %f", path] : ["-L", "-f", "%u %g %p", path];
        var fields = NodeTool
            .RunAsync(IsLinux ? "stat" : "/usr/bin/stat", arguments, KvErrorId.FileFailed, default)
            .GetAwaiter().GetResult().Text.Trim().Split(' ');
        return new(
            owner: Convert.ToUInt32(fields[0], 10),
            group: Convert.ToUInt32(fields[1], 10),
            mode: Convert.ToUInt32(fields[2], IsLinux ? 16 : 8),
            IsLinux ? ReadAcl(path) : null);
    }

    /// <summary>Returns null if the call fails, or if the C library is too old to have it.</summary>
    private static UnixPermissions? ReadWithStatX(string path)
    {
        const int workingDirectory = -100;
        const uint modeOwnerAndGroup = 0x1B;
        var status = new byte[256];
        try
        {
            return StatX(workingDirectory, Native(path), 0, modeOwnerAndGroup, status) != 0 ? null : new(
                owner: BitConverter.ToUInt32(status, 20),
                group: BitConverter.ToUInt32(status, 24),
                mode: BitConverter.ToUInt16(status, 28),
                ReadAcl(path));
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    private static byte[]? ReadAcl(string path)
    {
        const int attributeBytesMax = 65536;
        var list = new byte[attributeBytesMax];
        var length = (int)GetAttribute(Native(path), AclName, list, list.Length);
        if (length < 0)
        {
            var error = Marshal.GetLastWin32Error();
            return error is NoSuchAttribute or NotSupported ? null : throw Failure(path);
        }

        Array.Resize(ref list, length);
        return list;
    }

    private static byte[] Native(string text) => Encoding.UTF8.GetBytes(text + "\0");

    private static IOException Failure(string path)
    {
        var reason = new Win32Exception(Marshal.GetLastWin32Error()).Message;
        return new IOException($"The permissions of '{path}' cannot be read or set: {reason}.");
    }

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static extern int StatX(int directory, byte[] path, int flags, uint fields, byte[] status);

    [DllImport("libc", EntryPoint = "lchown", SetLastError = true)]
    private static extern int ChangeOwner(byte[] path, uint owner, uint group);

    [DllImport("libc", EntryPoint = "getxattr", SetLastError = true)]
    private static extern nint GetAttribute(byte[] path, byte[] name, byte[] value, nint size);

    [DllImport("libc", EntryPoint = "lsetxattr", SetLastError = true)]
    private static extern int SetAttribute(byte[] path, byte[] name, byte[] value, nint size, int flags);

    [DllImport("libc", EntryPoint = "lremovexattr", SetLastError = true)]
    private static extern int RemoveAttribute(byte[] path, byte[] name);
}
