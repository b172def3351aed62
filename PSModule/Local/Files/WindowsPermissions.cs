using System.ComponentModel;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;

namespace Kv.PowerShell.Local;

/// <summary>The access control list and the owner of a file, each as a security descriptor.</summary>
internal sealed class WindowsPermissions(byte[] acl, byte[] owner) : FilePermissions
{
    private const uint OwnerAndGroup = 3;
    private const uint AccessList = 4;

    private const int InvalidFunction = 1;
    private const int NotSupported = 50;
    private const int BufferTooSmall = 122;

    /// <summary>Returns null if the file system has no permissions.</summary>
    public static WindowsPermissions? Read(string path) =>
        Describe(path, AccessList) is { } acl && Describe(path, OwnerAndGroup) is { } owner
            ? new(acl, owner)
            : null;

    /// <summary>Creates an empty file with this list. The file first inherits the list of its folder, so it
    /// stays locked until that list is replaced.</summary>
    public void Create(string path)
    {
        File.Delete(path);
        using var locked = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None);
        ApplyAcl(path);
    }

    /// <summary>Never returns false. Even administrators usually cannot make another user the owner, and the
    /// list, not the owner, decides who has access.</summary>
    public override bool TryApply(string path)
    {
        ApplyAcl(path);
        _ = SetFileSecurity(path, OwnerAndGroup, owner);
        return true;
    }

    /// <summary>Does not set an equal list, because a network share may allow writes but no such
    /// change.</summary>
    private void ApplyAcl(string path)
    {
        if (Describe(path, AccessList)?.SequenceEqual(acl) != true && !SetFileSecurity(path, AccessList, acl))
        {
            throw Failure(path);
        }
    }

    private static byte[]? Describe(string path, uint parts)
    {
        byte[] descriptor = [];
        while (!GetFileSecurity(path, parts, descriptor, descriptor.Length, out var size))
        {
            var error = Marshal.GetLastWin32Error();
            if (error != BufferTooSmall)
            {
                return error is InvalidFunction or NotSupported ? null : throw Failure(path);
            }

            descriptor = new byte[size];
        }

        return descriptor;
    }

    private static IOException Failure(string path)
    {
        var reason = new Win32Exception(Marshal.GetLastWin32Error()).Message;
        return new IOException($"The permissions of '{path}' cannot be read or set: {reason}");
    }

    [DllImport("advapi32", EntryPoint = "GetFileSecurityW", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool GetFileSecurity(
        string path, uint parts, byte[] descriptor, int size, out int neededSize);

    [DllImport("advapi32", EntryPoint = "SetFileSecurityW", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool SetFileSecurity(string path, uint parts, byte[] descriptor);
}
