using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Drawing;
using Tsdb.Metamorphic.Tests.Steps;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Metamorphic.Tests;

/// <summary>The directory of a killed server of the previous release, with the requests that it had received.</summary>
public sealed class ReleasedStart
{
    private const string Requests = "requests.json";

    private static readonly string Archive = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Metamorphic.Tests", "Released", "previous.tar.gz");

    /// <summary>Records the server in <c>TSDB_SERVER_DIR</c>: blocks, deletions in them, and more of both in its WAL.</summary>
    [Test]
    [Explicit]
    public async Task RecordStart()
    {
        using var directory = new TemporaryDirectory();
        var draw = new Draw(new Random(1), "a") { Databases = ["home", "home", "tsdb"], Policies = [null, null, "years"] };
        List<Request> requests = [Deletions.Declarations.Request!];
        await using (ServerProcess server = await ServerProcess.StartAsync(directory.Path, Tuning.Plain.Flags))
        {
            var caller = new Caller(server.Client.BaseAddress!);
            await caller.RequireAsync(requests[0]);
            for (int round = 0; round < 2; round++)
            {
                await caller.RequireAsync(Request.Post("/api/v1/admin/tsdb/compact"));
                Step[] changes =
                [
                    .. Operation.OfWrites.Select(write => write.Draw(draw)),
                    Deletions.Statement(new Place("home", null), $"DELETE FROM meter, fleet WHERE id = 'm{round}' AND time <= {draw.Bound()}"),
                ];
                foreach (Request request in changes.Cast<Change>().Select(change => change.Request).OfType<Request>())
                {
                    await caller.RequireAsync(request);
                    requests.Add(request);
                }
            }
        }

        Array.ForEach(Directory.GetFiles(directory.Path, "CLOCK-*"), File.Delete); // or the age of the directory would look like a jump of the clock
        await File.WriteAllTextAsync(directory[Requests], JsonSerializer.Serialize(requests));
        await using var archive = new GZipStream(File.Create(Archive), CompressionLevel.SmallestSize);
        await TarFile.CreateFromDirectoryAsync(directory.Path, archive, includeBaseDirectory: false);
    }

    /// <summary>Gives the directory to a deployment that has not started, and the requests to one that has.</summary>
    internal static async Task PrepareAsync(Deployment running, Deployment stopped)
    {
        string directory = Directory.CreateDirectory(stopped.Nodes[0].Directory).FullName;
        await using var archive = new GZipStream(File.OpenRead(Archive), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, directory, overwriteFiles: false);
        foreach (Request request in JsonSerializer.Deserialize<Request[]>(await File.ReadAllTextAsync(Path.Combine(directory, Requests)))!)
        {
            Assert.That(await Change.Of(request, onlyWrites: false).ApplyAsync(running), Is.EqualTo(Deployment.Accepted), $"{request}");
        }
    }
}
