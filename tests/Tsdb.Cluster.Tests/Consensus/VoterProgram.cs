using System.Globalization;
using System.Net;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Runs a voter that reads one request per line, writes one response per line, and exits at the end of its input.</summary>
/// <remarks>It also prints <c>map VERSION DIGEST</c> whenever it learns of a newer map.</remarks>
internal static class VoterProgram
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The entry point.</summary>
    /// <param name="arguments">The directory, the member address, the certificate file, and "first" for the founder.</param>
    public static async Task<int> RunAsync(string[] arguments)
    {
        using VoterTls tls = VoterTls.Load(arguments[2]);
        var latest = new LatestMap(ShardMap.Empty);
        latest.Changed += () => Say($"map {Describe(latest.Value)}");
        var options = new VoterOptions
        {
            Folder = arguments[0],
            MemberAddress = arguments[1],
            Listen = (IPEndPoint)VoterAddress.Of(arguments[1]),
            IsFirst = arguments.Length > 3,
            ServerTls = tls.Server,
            ClientTls = tls.Client,
        };
        await using Voter voter = await Voter.StartAsync(options, latest, PhysicalFileSystem.Instance, CancellationToken.None);
        Say("started");
        while (await Console.In.ReadLineAsync() is { } request)
        {
            Say($"answer {await AnswerAsync(voter, request.Split(' '))}");
        }

        return 0;
    }

    private static async Task<string> AnswerAsync(Voter voter, string[] request)
    {
        using var patience = new CancellationTokenSource(Patience);
        if (voter.Leading.IsCancellationRequested)
        {
            return "refused";
        }

        try
        {
            return request switch
            {
                ["add", string address] => $"{await voter.AddAsync(address, patience.Token)}",
                ["change", string shard] =>
                    Describe(await voter.DecideAsync(map => Change(map, ushort.Parse(shard, CultureInfo.InvariantCulture)), patience.Token)),
                ["begin"] => Describe(await voter.DecideAsync(map => map.Members.IsEmpty ? A.Map(members: 3) : map, patience.Token)),
                ["show"] => Convert.ToBase64String(ShardMapFormat.Write(await voter.DecideAsync(map => map, patience.Token))),
                _ => "what?",
            };
        }
        catch (Exception error) when (error is NotLeadingException or OperationCanceledException)
        {
            return "unknown";
        }
    }

    // Each change increments its virtual shard's epoch, so a lost or repeated change is detectable.
    private static ShardMap Change(ShardMap map, ushort changed) =>
        map.Replace((shard, copies) => shard.Value == changed ? copies.LedBy(copies[1]) : copies);

    private static string Describe(ShardMap map) =>
        string.Create(CultureInfo.InvariantCulture, $"{map.Version} {Castagnoli.Compute(ShardMapFormat.Write(map)):x8}");

    private static void Say(string line)
    {
        lock (Console.Out)
        {
            Console.WriteLine(line);
        }
    }
}
