namespace Tsdb.Testing.Files;

/// <summary>Locates files in the repository, and in the shared directory next to it, regardless of the working directory.</summary>
public static class RepositoryPaths
{
    /// <summary>The skip reason for tests that run when <see cref="Conformance"/> is null.</summary>
    public const string NoConformanceData = "The third-party suites are missing: see tests/data/README.md.";

    /// <summary>The repository root: the nearest directory above the test assembly that contains the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The project's own recorded cases.</summary>
    public static string Recorded => Path.Combine(Root, "tests", "data");

    /// <summary>The third-party suites: TSDB_CONFORMANCE_DIR, or shared/conformance next to the repository. Null if it does not exist.</summary>
    public static string? Conformance
    {
        get
        {
            string path = Environment.GetEnvironmentVariable("TSDB_CONFORMANCE_DIR")
                ?? Path.Combine(Path.GetDirectoryName(Root)!, "shared", "conformance");
            return Directory.Exists(path) ? path : null;
        }
    }

    /// <summary>Returns <see cref="Conformance"/>, or null if nothing there matches a relative path, whose last part may have wildcards.</summary>
    public static string? ConformanceWith(string pattern) =>
        Conformance is { } root && Directory.Exists(Path.Combine(root, Path.GetDirectoryName(pattern)!))
        && Directory.GetFileSystemEntries(root, pattern) is not []
            ? root
            : null;

    /// <summary>
    /// Returns the path of a program built in the same configuration as the tests, such as src/Tsdb.Server/bin/Debug/net11.0 for tests/NAME/bin/Debug/net11.0.
    /// </summary>
    public static string ProgramOf(string project, string fileName)
    {
        string[] segments = Path.GetRelativePath(Root, AppContext.BaseDirectory).Split(Path.DirectorySeparatorChar);
        return Path.Combine([Root, project, .. segments[2..], fileName]);
    }

    private static string FindRoot()
    {
        for (DirectoryInfo? directory = new(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "TsdbServer.sln")))
            {
                return directory.FullName;
            }
        }

        throw new DirectoryNotFoundException($"TsdbServer.sln was not found in any directory above {AppContext.BaseDirectory}.");
    }
}
