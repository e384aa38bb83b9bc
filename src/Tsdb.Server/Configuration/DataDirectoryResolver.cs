namespace Tsdb.Server.Configuration;

/// <summary>Resolves a relative data directory.</summary>
internal static class DataDirectoryResolver
{
    /// <summary>Returns the directory to open, relative to the working directory.</summary>
    /// <remarks>
    /// Under <c>dotnet run</c>, version 0.1.0 stored its data below the project directory. That location is used if it has data and the regular one is empty.
    /// </remarks>
    /// <param name="path">The configured data directory.</param>
    /// <param name="current">The working directory of the command.</param>
    /// <param name="program">The directory of the executable.</param>
    public static string Find(string path, string current, string program)
    {
        string directory = Path.GetFullPath(path, current);
        string project = Path.GetFullPath(Path.Combine("..", "..", ".."), program); // from bin/Release/net11.0
        string legacy = Path.GetFullPath(path, project);
        return File.Exists(Path.Combine(project, "Tsdb.Server.csproj")) && HasFiles(legacy) && !HasFiles(directory) ? legacy : directory;
    }

    // An unreadable directory is treated as non-empty, so that opening it reports the error.
    private static bool HasFiles(string directory)
    {
        try
        {
            return Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }
}
