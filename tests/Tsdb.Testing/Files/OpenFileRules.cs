namespace Tsdb.Testing.Files;

/// <summary>An operating system's restrictions on open files, and whether its file names are case-sensitive.</summary>
public enum OpenFileRules
{
    /// <summary>
    /// Windows 10 and later on NTFS, for files opened with <see cref="FileShare.ReadWrite"/> and <see cref="FileShare.Delete"/>; see
    /// <see cref="WindowsRules"/>. Code that works under these rules works on every OS.
    /// </summary>
    Windows,

    /// <summary>Linux and macOS: no restrictions.</summary>
    Unix,
}
