namespace Tsdb.Testing.Files;

/// <summary>Finds files of the repository, and of the folder of shared texts beside it, from wherever the tests run.</summary>
public static class RepositoryPaths
{
    /// <summary>The reason to skip a test for which <see cref="Conformance"/> is null.</summary>
    public const string NoConformanceData = "The conformance data is missing: put it into ../shared/conformance or set TSDB_CONFORMANCE_DIR.";

    /// <summary>The repository's root: the nearest folder above the test assembly that holds the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The folder of conformance data: TSDB_CONFORMANCE_DIR, or shared/conformance beside the repository. Null when there is none.</summary>
    public static string? Conformance
    {
        get
        {
            string path = Environment.GetEnvironmentVariable("TSDB_CONFORMANCE_DIR")
                ?? Path.Combine(Path.GetDirectoryName(Root)!, "shared", "conformance");
            return Directory.Exists(path) ? path : null;
        }
    }

    /// <summary>
    /// The path of a program that was built with the tests: from tests/NAME/bin/Debug/net10.0, that of src/Tsdb.Server is in src/Tsdb.Server/bin/Debug/net10.0.
    /// </summary>
    public static string ProgramOf(string project, string fileName)
    {
        string[] folders = Path.GetRelativePath(Path.Combine(Root, "tests"), AppContext.BaseDirectory).Split(Path.DirectorySeparatorChar);
        return Path.Combine([Root, project, .. folders[1..], fileName]);
    }

    private static string FindRoot()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "TsdbServer.sln")))
            {
                return folder.FullName;
            }
        }

        throw new DirectoryNotFoundException($"TsdbServer.sln is in no folder above {AppContext.BaseDirectory}.");
    }
}
