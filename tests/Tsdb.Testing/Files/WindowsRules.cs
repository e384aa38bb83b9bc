namespace Tsdb.Testing.Files;

/// <summary>
/// The restrictions that Windows puts on open files, even with <see cref="FileShare.ReadWrite"/> and <see cref="FileShare.Delete"/>. Each violation throws an
/// <see cref="IOException"/>, as IFileSystem specifies.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item>A directory cannot be renamed while a file is open through an entry in it, at any depth (MS-FSA, 2.1.4.2).</item>
/// <item>A file cannot be replaced while it is open through any link (documented for the destination of File.Move).</item>
/// <item>A mapped file cannot be truncated (ERROR_USER_MAPPED_FILE) or renamed, and its last link cannot be deleted (STATUS_CANNOT_DELETE).</item>
/// <item>Since Windows 10 1809, deleting any other open file removes its entry immediately, and it remains readable.</item>
/// <item>Directory.Delete continues after a file that it cannot delete, and throws at the end.</item>
/// <item>Names are case-insensitive.</item>
/// </list>
/// </remarks>
/// <param name="apply">False to allow everything.</param>
internal sealed class WindowsRules(bool apply)
{
    /// <summary>Throws if the file is locked exclusively.</summary>
    public void CheckOpen(MemoryFile file, string path) =>
        Refuse(file.Openings.Exists(opening => opening.Kind == MemoryOpening.Use.Exclusive), path, "opened");

    /// <summary>Throws if a mapped file would be truncated.</summary>
    public void CheckLength(MemoryFile file, string path, long lengthBytes) =>
        Refuse(lengthBytes < file.Length && file.Openings.Exists(opening => opening.Kind == MemoryOpening.Use.Mapped), path, "truncated");

    /// <summary>Throws if the file is mapped or locked, or if the directory contains an open file.</summary>
    public void CheckRename(object entry, string path) =>
        Refuse(entry is MemoryDirectory directory ? HasOpenFiles(directory) : ((MemoryFile)entry).Openings.Exists(IsHeld), path, "renamed");

    /// <summary>Throws if the file to be replaced is open.</summary>
    public void CheckReplace(MemoryFile file, string path) => Refuse(file.Openings.Count > 0, path, "replaced");

    /// <summary>Throws if the last link of a mapped or locked file would be deleted.</summary>
    public void CheckDelete(MemoryFile file, string path) => Refuse(file.NameCount == 1 && file.Openings.Exists(IsHeld), path, "deleted");

    private static bool IsHeld(MemoryOpening opening) => opening.Kind != MemoryOpening.Use.Shared;

    private static bool HasOpenFiles(MemoryDirectory directory) => directory.Entries.Values.Any(
        entry => entry is MemoryDirectory inner ? HasOpenFiles(inner) : ((MemoryFile)entry).Openings.Exists(opening => opening.Directory == directory));

    private void Refuse(bool isRefused, string path, string what)
    {
        if (isRefused && apply)
        {
            throw new IOException($"{path} cannot be {what}: it is in use.");
        }
    }
}
