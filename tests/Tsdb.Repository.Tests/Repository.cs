using System.ComponentModel;
using System.Diagnostics;

namespace Tsdb.Repository.Tests;

/// <summary>The source tree these tests read.</summary>
internal static class Repository
{
    /// <summary>The directory that contains the solution file.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The C# files under src, tests, tools and bench, excluding build output.</summary>
    public static IEnumerable<string> SourceFiles => FilesUnder("*.cs");

    /// <summary>The project files.</summary>
    public static IEnumerable<string> ProjectFiles => FilesUnder("*.csproj");

    /// <summary>The files tracked by git, relative to the root; empty if git or the repository metadata is missing.</summary>
    public static IReadOnlyList<string> TrackedFiles => Git("ls-files");

    /// <summary>Returns the lines that a git command prints; none if git or the repository metadata is missing.</summary>
    public static string[] Git(params string[] arguments)
    {
        try
        {
            using Process git = Process.Start(new ProcessStartInfo("git", arguments)
            {
                WorkingDirectory = Root,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            return git.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Win32Exception)
        {
            return []; // no such command
        }
    }

    /// <summary>Returns a path relative to the root, with forward slashes.</summary>
    public static string Relative(string path) => Path.GetRelativePath(Root, path).Replace('\\', '/');

    private static IEnumerable<string> FilesUnder(string pattern) =>
        from top in new[] { "src", "tests", "tools", "bench" }
        from file in Directory.EnumerateFiles(Path.Combine(Root, top), pattern, SearchOption.AllDirectories)
        let parts = Relative(file).Split('/')
        where !parts.Contains("bin") && !parts.Contains("obj")
        select file;

    private static string FindRoot()
    {
        DirectoryInfo? directory = new(TestContext.CurrentContext.TestDirectory);
        while (directory is not null && !File.Exists(Path.Combine(directory.FullName, "TsdbServer.sln")))
        {
            directory = directory.Parent;
        }

        return directory?.FullName ?? throw new DirectoryNotFoundException("TsdbServer.sln was not found in any parent of the test directory.");
    }
}
