namespace Tsdb.Storage.Files;

/// <summary>
/// The data directory, or a file in it, is no longer at the path where it was opened, so writes would be lost. The condition may be temporary.
/// </summary>
/// <param name="path">The directory or file.</param>
internal sealed class DirectoryGoneException(string path) : IOException(
    $"{path} is not in its place any more: it was deleted, moved or replaced, or another disk lies over it. Nothing is written until it is back; a restart "
        + "goes on with "
    + "what is there then.")
{
    /// <summary>Returns the exception or its inner exception if it is of this type; otherwise null.</summary>
    public static DirectoryGoneException? FindIn(Exception failure) => failure as DirectoryGoneException ?? failure.InnerException as DirectoryGoneException;
}
