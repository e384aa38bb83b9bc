using System.Buffers.Binary;
using System.IO.Enumeration;
using System.Net;
using System.Text.RegularExpressions;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.StateFiles;

/// <summary>
/// Damages each file of a node in each way. <c>tsdb verify</c> and the server must report it, unless docs/formats/state-files.md calls it harmless. The short
/// form starts a server for a few of the cases.
/// </summary>
public sealed partial class EveryFileTests
{
    private static readonly (string Pattern, string Reported)[] Documented =
    [
        .. from line in File.ReadLines(Path.Combine(RepositoryPaths.Root, "docs", "formats", "state-files.md"))
               .SkipWhile(line => line != "## State files").Skip(1).TakeWhile(line => !line.StartsWith("## ", StringComparison.Ordinal))
           where line.StartsWith("| `", StringComparison.Ordinal)
           let cells = line.Split('|', StringSplitOptions.TrimEntries)
           from name in Quoted().Matches(cells[1])
           select (name.Groups[1].Value, cells[2]),
    ];

    [Test]
    public void Table_EveryRow_IsDocumented() =>
        Assert.That(StateFileTable.All.Select(file => file.Name).Where(name => !Documented.Any(row => Matches(row.Pattern, name))), Is.Empty);

    [Test]
    public async Task SingleServer_AnyFileDamaged_IsReportedOrHarmless()
    {
        using var node = new FullNode();
        await node.CreateAsync();

        string[] rows = [.. StateFileTable.All.Where(file => file is { IsInCluster: false, OnLoss: not LossPolicy.Ignore }).Select(file => file.Name)];
        Assert.That(rows.Except(node.Files), Is.EquivalentTo((string[])["DATABASES-UNLABELLED", "RULES", "SHARDS"]), "the node must use every feature");
        await DamageEachAsync(node, _ => true, ("TOKENS", Damage.Deleted), ("SCHEMA", Damage.CutAtRecordBoundary));
    }

    [Test]
    public async Task ClusterNode_AnyFileDamaged_IsReportedOrHarmless([ValueSource(nameof(AreMembers))] bool isMember)
    {
        string[] role = isMember ? ["--cluster-init", "--cluster-initial-nodes=1"] : [];
        using var node = new FullNode(["--cluster-listen", $"127.0.0.1:{PeerProcess.FreePortPair()}", .. role]);
        await node.CreateAsync();

        Func<string, bool> isWanted = isMember
            ? name => Matches("cluster/*", name) || name == "DIRECTORY_ID"
            : name => name is "cluster/deletions" or "cluster/role.json";
        await DamageEachAsync(node, isWanted, ("cluster/member", Damage.Deleted), ("cluster/startup.json", Damage.BitFlipped));
    }

    private static bool[] AreMembers() => TestSize.IsLong ? [true, false] : [true];

    private static bool Matches(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static async Task DamageEachAsync(FullNode node, Func<string, bool> isWanted, params (string, Damage)[] startedInShortForm)
    {
        Assert.That(node.Files.Where(name => StateFileTable.Find(name) is null && !SampleFile().IsMatch(name)), Is.Empty, "missing from the table");
        Assert.That(await VerifyAsync(node), Is.Null);
        Assert.That(node.Answers, Has.All.StartWith("200").And.None.Match(Flagged()));
        Assert.That(node.Answers[0], Does.Contain("\"55\""), "the sum of the samples that were not deleted");

        var random = new Random(1);
        var failures = new List<string>();
        int cases = 0;
        foreach ((string name, Damage damage) in node.Files.Where(isWanted).SelectMany(name => Enum.GetValues<Damage>().Select(damage => (name, damage))))
        {
            node.Reset();
            string reported = IsCheckpointed(name, node) ? "by verify" : Documented.First(row => Matches(row.Pattern, name)).Reported;
            if (!TryDamage(node.Data, name, damage, random))
            {
                continue;
            }

            bool isHarmless = reported == "no" || (reported == "if corrupt" && damage == Damage.Deleted);
            string subject = Matches("blocks/*", name) || Matches("cluster/votes/*", name) ? name.Split('/')[1] : Path.GetFileName(name);
            string? verified = await VerifyAsync(node);
            string? failure = !isHarmless && verified?.Contains(subject, StringComparison.Ordinal) != true ? $"verify is silent: {verified}" : null;
            if (TestSize.IsLong || startedInShortForm.Contains((name, damage)))
            {
                failure ??= await FindServerFailureAsync(node, isHarmless || reported == "by verify" ? null : subject, Matches("blocks/*", name));
            }

            failures.AddRange(failure is null ? [] : [$"{name} {damage}: {failure}"]);
            cases++;
        }

        await TestContext.Out.WriteLineAsync($"{cases} cases");
        Assert.That(failures, Has.Count.Zero, string.Join('\n', failures));
    }

    private static bool IsCheckpointed(string name, FullNode node) => Matches("wal/*.log", name)
        && node.Files.Any(other => Matches("wal/*.checkpoint", other) && string.CompareOrdinal(other, name) > 0);

    // The subject is what a report must name; null if the damage must not affect the server at all.
    private static async Task<string?> FindServerFailureAsync(FullNode node, string? subject, bool isInBlock)
    {
        ServerProcess started;
        try
        {
            started = await node.StartAsync();
        }
        catch (InvalidOperationException refusal)
        {
            return subject is not null && Reports(refusal.Message) && !refusal.Message.Contains("Unhandled", StringComparison.Ordinal) ? null : refusal.Message;
        }

        await using ServerProcess server = started;
        if (subject is null)
        {
            await Eventually.HoldsAsync(IsReadyAsync, Eventually.MaxWait, () => server.Output); // a member has a warning until it is elected
        }

        using HttpResponseMessage anonymous = await server.Client.GetAsync("/api/v1/labels");
        string[] answers = await node.AskAsync(server);
        if (subject is not null && isInBlock)
        {
            // Only the scrub reads the padding between sections.
            await Eventually.HoldsAsync(() => Task.FromResult(Reports(server.Output)), Eventually.MaxWait, () => $"the server is silent about {subject}");
        }

        await FullNode.StopAsync(server);
        return anonymous.StatusCode != HttpStatusCode.Unauthorized ? $"an anonymous request gets {anonymous.StatusCode}"
            : subject is not null && !Reports(server.Output) ? "the server is silent"
            : answers.Where((answer, i) => answer != node.Answers[i] && (subject is null || !Flagged().IsMatch(answer))).FirstOrDefault();

        async Task<bool> IsReadyAsync()
        {
            using HttpResponseMessage ready = await server.Client.GetAsync("/-/ready");
            return ready.IsSuccessStatusCode;
        }

        bool Reports(string output) =>
            output.Split('\n').Any(line => line.Contains(subject, StringComparison.Ordinal) && !line.Contains(" info: ", StringComparison.Ordinal));
    }

    // Returns null if it finds nothing.
    private static async Task<string?> VerifyAsync(FullNode node)
    {
        var console = new TextConsole();
        return await VerifyVerb.RunAsync(node.Data, readsSamples: false, console.Console, CancellationToken.None) == 0 ? null : console.Text;
    }

    // Returns false if the damage does not apply to the file.
    private static bool TryDamage(string data, string name, Damage damage, Random random)
    {
        string path = Path.Combine(data, name);
        if (damage == Damage.Deleted)
        {
            File.Delete(path);
            return true;
        }

        byte[] bytes = File.Exists(path) ? File.ReadAllBytes(path) : []; // a copy omits the empty lock files
        int used = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1; // the rest may be preallocated
        int? last = Matches("wal/*.log", name) ? LastRecordOf(bytes, used, WalFormat.SegmentHeaderBytes, WalFormat.RecordHeaderBytes)
            : name is "TENANTS" || StateFileTable.Find(name) is { IsLog: true }
                ? LastRecordOf(bytes, used, RecordFormat.HeaderBytes, RecordFormat.RecordHeaderBytes)
                : null;
        if (used == 0 || (damage == Damage.CutAtRecordBoundary && last is null))
        {
            return false;
        }

        if (damage == Damage.BitFlipped)
        {
            bytes[random.Next(used)] ^= (byte)(1 << random.Next(8));
        }

        File.WriteAllBytes(path, damage switch
        {
            Damage.Emptied => [],
            Damage.CutMidRecord => bytes[..(((last ?? 0) + used) / 2)],
            Damage.CutAtRecordBoundary => bytes[..last!.Value],
            _ => bytes,
        });
        return true;
    }

    // Both kinds of record start with the length of their payload.
    private static int LastRecordOf(byte[] bytes, int used, int offset, int recordHeaderBytes) =>
        offset + recordHeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(offset)) is var next && next < used
            ? LastRecordOf(bytes, used, next, recordHeaderBytes)
            : offset;

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"^(blocks/\w+/(chunks\.dat|index\.dat|parity\.dat|meta\.json)|wal/\d+/\d+\.(log|checkpoint|spare))$")]
    private static partial Regex SampleFile();

    [GeneratedRegex("^[45]|\"(warnings?|error)\"")]
    private static partial Regex Flagged();
}
