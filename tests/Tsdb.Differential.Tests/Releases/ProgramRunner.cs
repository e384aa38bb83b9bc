using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Differential.Tests.Releases.Host;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>Runs programs on earlier releases, and then after each way of upgrading to a later one.</summary>
/// <param name="releases">The earlier releases, oldest first.</param>
/// <param name="later">The release under test.</param>
internal sealed class ProgramRunner(Release[] releases, Release later)
{
    private const int BatchSize = 500; // bounds the memory of the compiler and the tenants of a server

    public async Task<Comparison> CompareAsync(IEnumerable<RandomProgram> programs)
    {
        var comparison = new Comparison(Correction.All);
        foreach ((int index, Release api) in releases.Index())
        {
            foreach (RandomProgram[] batch in programs.Where(program => program.Api == api.Version).Chunk(BatchSize))
            {
                await CompareAsync(batch, releases[index..], comparison);
            }
        }

        return comparison;
    }

    private static Task<ServerProcess> StartServerAsync(Release release, TemporaryDirectory directory) => ServerProcess.StartAsync(
        release.Server is null ? null : new ServerEnvironment([], directory[$"{release.Version}.socket"]) { ProgramDirectory = release.Server },
        directory[$"{release.Version}-data"]);

    private static Outcome?[] WithoutDeadlocks(Outcome?[] outcomes) => [.. outcomes.Select(each => each is null ? null : each with { Deadlocks = false })];

    private async Task CompareAsync(RandomProgram[] programs, Release[] earlier, Comparison comparison)
    {
        using var directory = new TemporaryDirectory();
        var compiled = new CompiledPrograms(programs, earlier[0], directory.Path);
        await using ServerProcess laterServer = await StartServerAsync(later, directory);
        Dictionary<string, Outcome?[][]>[] earlierRuns = await Task.WhenAll(earlier.Select(async release =>
        {
            await using ServerProcess server = await StartServerAsync(release, directory);
            return await compiled.RunAsync(
                release,
                new Scenario($"library-{release.Version}") { SavesTo = directory[release.Version] },
                new Scenario($"client-{release.Version}") { Server = server.Client.BaseAddress },
                new Scenario($"client-{release.Version}-with-later-server") { Server = laterServer.Client.BaseAddress });
        }));
        Dictionary<string, Outcome?[][]> laterRuns = await compiled.RunAsync(
            later,
            [
                new Scenario("later-library"),
                new Scenario("later-client") { Server = laterServer.Client.BaseAddress },
                .. earlier.Select(release => new Scenario($"later-library-with-directory-{release.Version}") { ResumesFrom = directory[release.Version] }),
            ]);

        // Earlier libraries deadlock by chance, whichever server they call.
        Dictionary<string, Outcome?[][]> runs = earlierRuns.SelectMany(each => each)
            .Select(run => KeyValuePair.Create(run.Key, Array.ConvertAll(run.Value, WithoutDeadlocks))).Concat(laterRuns).ToDictionary();
        foreach (string version in earlier.Select(release => release.Version))
        {
            Compare(version, $"library-{version}", "later-library");
            Compare(version, $"library-{version}", $"later-library-with-directory-{version}");
            Compare(version, $"client-{version}", $"client-{version}-with-later-server");
            Compare(version, $"client-{version}", "later-client");
        }

        void Compare(string version, string before, string after)
        {
            foreach ((int index, RandomProgram program) in programs.Index())
            {
                comparison.Add(new Upgrade(version, after, program.Plan.Number), program.Steps, runs[before][index], runs[after][index]);
            }
        }
    }
}
