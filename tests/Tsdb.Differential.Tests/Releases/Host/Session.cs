using System.IO.Pipelines;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Differential.Tests.Releases.Host;

/// <summary>The database of one run of a program: a data directory, or a tenant of a server. Also has the calls that differ between the two.</summary>
internal sealed class Session : IDisposable
{
    /// <summary>The name of a generated property whose getter throws.</summary>
    public const string ThrowingProperty = "Owner";

    private static readonly HttpClient Http = new() { Timeout = Timeout.InfiniteTimeSpan };

    private readonly Scenario _scenario;
    private readonly ProgramPlan _plan;
    private readonly string _name; // of the directory or tenant
    private ITsdb? _database;

    public Session(Scenario scenario, ProgramPlan plan)
    {
        (_scenario, _plan, _name) = (scenario, plan, $"{scenario.Name}-{plan.Number}");
        if (scenario.Server is not null)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(scenario.Server, $"/api/v1/admin/tenants?name={_name}"));
            Http.Send(request).EnsureSuccessStatusCode().Dispose();
        }
        else if (scenario.ResumesFrom is not null)
        {
            Directory.Move(Path.Combine(scenario.ResumesFrom, $"{plan.Number}"), _name);
        }
    }

    /// <summary>The time of the first row.</summary>
    public static DateTimeOffset Start { get; } = new(2025, 6, 15, 12, 0, 0, TimeSpan.Zero);

    /// <summary>The clock of the program and its library. It advances only between steps.</summary>
    public static DateTimeOffset Now { get; private set; } = Start;

    public ITsdb Database => _database ??= Open();

    /// <summary>What <c>onWarning</c> has received in this step.</summary>
    public List<string> Messages { get; } = [];

    public static void SetClock(int step) => Now = Start.AddHours(1).AddSeconds(step);

    public static DateTimeOffset Minute(int minute) => Start.AddMinutes(minute);

    /// <summary>Closes the database. The next step opens it again, in this or a later release.</summary>
    public void Restart()
    {
        try
        {
            Close();
        }
        finally
        {
            if (_scenario.SavesTo is not null)
            {
                Copy(_name, Path.Combine(_scenario.SavesTo, $"{_plan.Number}"));
            }
        }
    }

    public void Compact() => (Database as TimeSeriesDatabase)?.CompactAsync().GetAwaiter().GetResult();

    /// <summary>Writes line protocol, and returns what the writer learns.</summary>
    public string WriteLines(string lines, string? database, string? policy)
    {
        if (Database is TimeSeriesDatabase library)
        {
            var request = new LineProtocolRequest
            {
                ReceivedNs = Now.ToUnixTimeSeconds() * 1_000_000_000,
                RetentionPolicy = policy,
                DatabaseLabel = _plan.LabelsDatabases ? database ?? "tsdb" : null,
            };
            var body = PipeReader.Create(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(lines)));
            WriteReport report = library.WriteLineProtocolAsync(body, request).AsTask().GetAwaiter().GetResult();
            return $"complete: {report.IsComplete}, written: {report.WrittenLines}, rejected: {report.RefusedLines}";
        }

        Database.SyncAsync().AsTask().GetAwaiter().GetResult(); // keeps the order of the writes
        using var post = new HttpRequestMessage(HttpMethod.Post, new Uri(_scenario.Server!, $"/write?db={database ?? "tsdb"}&rp={policy}&precision=ns"));
        post.Headers.Add("X-Tsdb-Tenant", _name);
        post.Content = new StringContent(lines);
        using HttpResponseMessage response = Http.Send(post);
        return $"{response.StatusCode}";
    }

    /// <summary>Writes lines, ignores the report, and closes. Returns true if an exception or standard error reported a rejection.</summary>
    public bool IsRejectionReported(string lines)
    {
        if (Database is not TimeSeriesDatabase library)
        {
            return WriteLines(lines, null, null) == "BadRequest";
        }

        TextWriter original = Console.Error;
        using var errors = new StringWriter();
        Console.SetError(errors);
        try
        {
            library.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes(lines));
            library.SyncAsync().AsTask().GetAwaiter().GetResult();
            Close();
            return errors.ToString() is not "";
        }
        catch (RejectedLinesException)
        {
            Close();
            return true;
        }
        finally
        {
            Console.SetError(original);
        }
    }

    public void Dispose()
    {
        Close();
        if (_scenario.Server is null)
        {
            Directory.Delete(_name, recursive: true);
        }
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        Array.ForEach(Directory.GetFiles(from), file => File.Copy(file, Path.Combine(to, Path.GetFileName(file))));
        Array.ForEach(Directory.GetDirectories(from), directory => Copy(directory, Path.Combine(to, Path.GetFileName(directory))));
    }

    private ITsdb Open()
    {
        if (_scenario.Server is { } server)
        {
            var timeout = TimeSpan.FromMinutes(4); // a busy machine must not cause warnings
            return new TsdbClient(new TsdbClientOptions
            {
                Endpoints = [server],
                Tenant = _name,
                TimeProvider = new Clock(),
                StallTimeout = timeout,
                SyncTimeout = timeout,
            });
        }

        var options = new TimeSeriesDatabaseOptions
        {
            TimeProvider = new Clock(),
            Storage = new() { ShardCount = 1, MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20, LabelsDatabasesWhenNew = _plan.LabelsDatabases },
        };
        return TimeSeriesDatabase.OpenAsync(_name, options).GetAwaiter().GetResult();
    }

    private void Close() => Interlocked.Exchange(ref _database, null)?.DisposeAsync().AsTask().GetAwaiter().GetResult();

    private sealed class Clock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Now;
    }
}
