using System.IO.Hashing;
using System.Text.RegularExpressions;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Keeps each tenant's dashboards in its schema catalog. In a cluster, changes must all be made on one node. Safe for concurrent use.</summary>
/// <remarks>A version is a hash of the content. Repeating a change therefore succeeds, as a retry after a failover requires.</remarks>
internal sealed partial class DashboardStore : IDisposable
{
    private const string Database = "";
    private const int MaxCount = 500;
    private const int MaxDashboardBytes = 1 << 20; // a change must fit into one message to another node
    private const int MaxTenantBytes = 16 << 20; // the catalog is in memory on every node
    private const int MaxTitleIdLength = 56; // leaves room for a number

    private readonly SemaphoreSlim _changing = new(1); // held from the version check until the change is durable

    public static IReadOnlyDictionary<string, DashboardEntry> Read(ISchemaCatalog catalog) => catalog.Read(Database).Dashboards;

    public static string VersionOf(DashboardEntry entry) => $"{XxHash3.HashToUInt64(Text.UTF8.GetBytes(entry.Json)):x16}";

    /// <summary>Stores a dashboard under an unused ID that derives from its title, unless that dashboard is already stored.</summary>
    /// <exception cref="RequestException">A limit is exceeded.</exception>
    public Task<DashboardEntry> CreateAsync(ISchemaCatalog catalog, DashboardDocument document, CancellationToken cancellationToken)
    {
        string words = NotInId().Replace(document.Dashboard.Title.ToLowerInvariant(), "-").Trim('-');
        (string stem, string json) = (words.Length == 0 ? "dashboard" : words[..Math.Min(words.Length, MaxTitleIdLength)], document.ToJson());
        return ChangeAsync(catalog, isRemoval: false, Choose, cancellationToken);

        DashboardEntry Choose(IReadOnlyDictionary<string, DashboardEntry> stored) => Enumerable.Range(1, stored.Count + 1)
            .Select(number => new DashboardEntry(number == 1 ? stem : $"{stem}-{number}", json))
            .First(entry => stored.GetValueOrDefault(entry.Id, entry) == entry);
    }

    /// <summary>Replaces a version of a dashboard or, without a version, creates it.</summary>
    /// <exception cref="RequestException">The ID is invalid, the stored version differs, or a limit is exceeded.</exception>
    public Task<DashboardEntry> PutAsync(ISchemaCatalog catalog, string id, string? version, DashboardDocument document, CancellationToken cancellationToken)
    {
        var entry = new DashboardEntry(Checked(id), document.ToJson());
        return ChangeAsync(catalog, isRemoval: false, Choose, cancellationToken);

        DashboardEntry Choose(IReadOnlyDictionary<string, DashboardEntry> stored) =>
            stored.GetValueOrDefault(id) is var present && (present == entry || version == (present is null ? null : VersionOf(present))) ? entry
            : present is null ? throw Conflict($"The dashboard {id} was deleted after you loaded it.")
            : version is null ? throw Conflict($"The dashboard {id} already exists. To replace it, send its version.")
            : throw Changed(id);
    }

    /// <summary>Deletes a version of a dashboard, unless the dashboard no longer exists.</summary>
    /// <exception cref="RequestException">The ID is invalid, or the stored version differs.</exception>
    public Task DeleteAsync(ISchemaCatalog catalog, string id, string version, CancellationToken cancellationToken) => ChangeAsync(
        catalog,
        isRemoval: true,
        stored => stored.GetValueOrDefault(id) is { } present && VersionOf(present) != version ? throw Changed(id) : new DashboardEntry(Checked(id), ""),
        cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _changing.Dispose();

    private static string Checked(string id) => ValidId().IsMatch(id)
        ? id
        : throw RequestException.InvalidParameter("id", "must be 1 to 64 letters, digits, - or _. Built-in dashboards and those from files are read-only");

    private static RequestException Conflict(string message) => new(StatusCodes.Status409Conflict, message);

    private static RequestException Changed(string id) => Conflict($"The dashboard {id} was changed after you loaded it.");

    private static void CheckLimits(IReadOnlyDictionary<string, DashboardEntry> stored, DashboardEntry entry)
    {
        int bytes = Text.UTF8.GetByteCount(entry.Json);
        long otherBytes = stored.Values.Where(other => other.Id != entry.Id).Sum(other => (long)Text.UTF8.GetByteCount(other.Json));
        string? reason = bytes > MaxDashboardBytes ? $"The dashboard has {bytes} bytes, and may have {MaxDashboardBytes >> 20} MiB."
            : stored.Count >= MaxCount && !stored.ContainsKey(entry.Id) ? $"The tenant has reached the maximum of {MaxCount} dashboards."
            : otherBytes + bytes > MaxTenantBytes ? $"The tenant's dashboards would exceed {MaxTenantBytes >> 20} MiB."
            : null;
        if (reason is not null)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, reason);
        }
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex ValidId();

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInId();

    // A change without effect is committed too, because the attempt that it repeats may not have become durable.
    private async Task<DashboardEntry> ChangeAsync(
        ISchemaCatalog catalog, bool isRemoval, Func<IReadOnlyDictionary<string, DashboardEntry>, DashboardEntry> choose, CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken);
        try
        {
            IReadOnlyDictionary<string, DashboardEntry> stored = Read(catalog);
            DashboardEntry entry = choose(stored);
            if (!isRemoval)
            {
                CheckLimits(stored, entry);
            }

            await catalog.ChangeAsync([new SchemaChange(Database, entry, isRemoval)], cancellationToken);
            return entry;
        }
        finally
        {
            _changing.Release();
        }
    }
}
