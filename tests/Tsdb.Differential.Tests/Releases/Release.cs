using Tsdb.Testing.Files;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>A built checkout.</summary>
/// <param name="Version">That of its assemblies.</param>
/// <param name="Libraries">The directories with the assemblies of <c>Tsdb.Embedded</c> and <c>Tsdb.Client</c>.</param>
/// <param name="Server">The directory of its server; null for the server under test.</param>
internal sealed record Release(string Version, string[] Libraries, string? Server)
{
    public static Release Today { get; } = new(typeof(ITsdb).Assembly.GetName().Version!.ToString(3), [AppContext.BaseDirectory], null);

    /// <summary>Returns the releases that <c>tests/build-releases.sh</c> builds, oldest first.</summary>
    public static Release[] Built()
    {
        string root = Environment.GetEnvironmentVariable("TSDB_RELEASES_DIR")
            ?? throw new IgnoreException("Set TSDB_RELEASES_DIR to a directory that tests/build-releases.sh has filled.");
        return
        [
            .. from line in File.ReadLines(Path.Combine(RepositoryPaths.Root, "tests", "releases.txt"))
               where !line.StartsWith('#')
               let version = line.Split(' ')[0]
               select new Release(version, [Output(version, "Embedded"), Output(version, "Client")], Output(version, "Server")),
        ];

        string Output(string version, string project) => Path.GetFullPath($"{root}/{version}/src/Tsdb.{project}/bin/Release/net10.0");
    }
}
