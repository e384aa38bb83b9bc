using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Text;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Model.Schema;

/// <summary>Decides what the names of databases mean for one tenant, for all writes, queries, exports and deletions. Safe for concurrent use.</summary>
/// <remarks>
/// A new data directory is unified: each database is a value of the label <c>db</c>, and the default one is its absence. In an older directory, a database
/// is labeled if the directory keeps all databases as labels, or if it was separated. Any other is shared. docs/using/databases.md has the rules.
/// </remarks>
/// <param name="catalog">The tenant's catalog.</param>
/// <param name="names">Its list of databases.</param>
/// <param name="addsLabels">Overrides whether the data directory keeps databases as labels.</param>
internal sealed class DatabaseResolver(ISchemaCatalog catalog, IDatabaseNames names, bool? addsLabels = null)
{
    private static readonly ResolvedDatabase NamedDefault = ResolvedDatabase.UnifiedDefault with { Name = SchemaNames.DefaultDatabase };

    /// <summary>Gives a shared database series of its own, or throws. Null if this tenant cannot.</summary>
    public Action<string>? Separator { private get; init; }

    /// <summary>The databases that were created or written to, unordered.</summary>
    public IReadOnlyCollection<string> Listed => names.All;

    /// <summary>True if a write to the default database is the same with and without its name.</summary>
    public bool IsUnified => addsLabels is not false && names.UnifiesDefault;

    /// <summary>The default database.</summary>
    public ResolvedDatabase Default => Resolve(SchemaNames.DefaultDatabase);

    /// <summary>Keeps the separate databases out of the shared series; null if there are none.</summary>
    public LabelMatcher? Exclusion =>
        catalog.SeparateDatabases is { Count: > 0 } separate ? LabelMatcher.NoneOf(SchemaNames.DatabaseLabel, separate) : null;

    /// <summary>Returns the database that a comment of a dump names, if the lines after it go there instead of to that of their request.</summary>
    /// <param name="schema">The catalog; null for none.</param>
    /// <param name="requested">The database of the request.</param>
    /// <param name="name">The name in the comment.</param>
    /// <param name="takesAnyName">True if the request lets comments name any database. Otherwise only a separate one is entered.</param>
    public static ResolvedDatabase OfComment(ISchemaCatalog? schema, ResolvedDatabase requested, string name, bool takesAnyName)
    {
        bool isDefault = requested is { Label: "", PolicyOwner: "" };
        bool isEntered = takesAnyName || (isDefault && IsSeparate(schema, name));
        bool staysDefault = requested.IsUnifiedDefault && IsDefault(name);
        return isEntered && !staysDefault ? ResolvedDatabase.OfLabel(name) with { PolicyLabel = requested.PolicyLabel } : requested;
    }

    /// <summary>Returns false if the tag <c>db</c> with this value would move a line without a database label into a separate database.</summary>
    public static bool MayBeTag(ISchemaCatalog? schema, string value) => !IsSeparate(schema, value);

    /// <summary>Returns the meaning of a name, which may be null or empty for none. Blocks only to separate a new database for records.</summary>
    /// <exception cref="TsdbRecordException">A database of records cannot have series of its own.</exception>
    public ResolvedDatabase Resolve(string? name, DatabaseRoute route = DatabaseRoute.Lines)
    {
        name ??= "";
        if (IsDefault(name) && IsUnified)
        {
            return name.Length == 0 ? ResolvedDatabase.UnifiedDefault : NamedDefault;
        }

        if (route == DatabaseRoute.Samples && name == SchemaNames.DefaultDatabase)
        {
            name = "";
        }
        else if (route == DatabaseRoute.Records)
        {
            Separate(name);
        }

        if (IsLabeled(name))
        {
            return ResolvedDatabase.OfLabel(name);
        }

        return (route, name) switch
        {
            (DatabaseRoute.Lines, "") => new("", IsShared: true) { Writer = SchemaNames.DefaultDatabase },
            (DatabaseRoute.Records, _) or (_, "") => new("", IsShared: true),
            _ => new(name, IsShared: true) { Writer = name },
        };
    }

    /// <summary>Returns the database that holds a stored series with this value of the database label. In the shared series, that label is a tag.</summary>
    public ResolvedDatabase OfSeries(string label) =>
        label.Length > 0 && IsLabeled(label) ? ResolvedDatabase.OfLabel(label) : Resolve("", DatabaseRoute.Tables);

    /// <summary>Returns the database of samples, with the label of their policy; null if they name none, and there is no default policy.</summary>
    /// <param name="name">The database.</param>
    /// <param name="policy">The policy; null or empty for the default one.</param>
    /// <param name="registers">True to list the database, for a write.</param>
    /// <param name="cancellationToken">Cancels the wait for a sharded cluster's catalog.</param>
    public async ValueTask<ResolvedDatabase?> FindForSamplesAsync(string? name, string? policy, bool registers, CancellationToken cancellationToken)
    {
        long generation = await catalog.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
        ResolvedDatabase database = Resolve(name, DatabaseRoute.Samples);
        if (database.IsUnifiedDefault && string.IsNullOrEmpty(policy))
        {
            return database with { PolicyLabel = "" }; // as for a request without parameters, or a scrape, whichever policy is the default
        }

        if (database.FindPolicy(catalog, policy) is not { } found)
        {
            return null;
        }

        if (registers)
        {
            await TryRegisterAsync(database.Name).ConfigureAwait(false);
            database.DeclareFirstPolicy(catalog);
            await catalog.SaveAsync(generation, cancellationToken).ConfigureAwait(false);
        }

        return database with { PolicyLabel = found.Label };
    }

    /// <summary>Selects the series of a database. It is a pattern, because <c>absent</c> would add the label of an equality to its result.</summary>
    public LabelMatcher MatcherOf(ResolvedDatabase database)
    {
        string pattern = database.IsShared ? ".*" : string.Join('|', database.ReadLabels.Select(RegexText.Quote));
        return (database.IsShared ? Exclusion : null) ?? new LabelMatcher(MatchType.Matches, SchemaNames.DatabaseLabel, pattern);
    }

    /// <summary>Splits the bucket <c>database/policy</c> of a write, as InfluxDB 1.8 does, if the policy is empty or exists. Any other is a database.</summary>
    /// <remarks>
    /// Buckets such as <c>home/kitchen</c> and <c>home/garage</c> must not overwrite each other. A name that is already listed stays whole too, so that the
    /// series which release 0.2.0 stored under it continue.
    /// </remarks>
    public async ValueTask<(string Database, string? Policy)> SplitBucketAsync(string bucket, CancellationToken cancellationToken)
    {
        await catalog.BeginWriteAsync(cancellationToken).ConfigureAwait(false); // the writers' copy can then be read without blocking
        if (bucket.Split('/', 2) is not [[_, ..] name, var policy] || names.Contains(bucket))
        {
            return (bucket, null);
        }

        if (policy.Length == 0)
        {
            return (name, null);
        }

        return Declares(name, policy, catalog.ReadCached) ? (name, policy) : (bucket, null);
    }

    /// <summary>Like <see cref="SplitBucketAsync"/>, for a deletion. It creates no database, so an unlisted name can only mean an undeclared policy.</summary>
    public async ValueTask<(string Database, string? Policy)> SplitDeletedBucketAsync(string bucket, CancellationToken cancellationToken)
    {
        (string database, string? policy) = await SplitBucketAsync(bucket, cancellationToken).ConfigureAwait(false);
        return database.Split('/', 2) is [var first, var second] && !names.Contains(database) && (names.Contains(first) || Default.IsShared)
            ? (first, second)
            : (database, policy);
    }

    /// <summary>Lets a query read under the name to which a client has written. A name that contradicts the policy stays whole. May block.</summary>
    public (string? Database, string? Policy) SplitQueried(string? database, string? policy)
    {
        if (database?.Split('/', 2) is not [[_, ..] name, var named] || (!string.IsNullOrEmpty(policy) && policy != named) || Listed.Contains(database))
        {
            return (database, policy);
        }

        return named.Length == 0 || Declares(name, named, catalog.Read) ? (name, named) : (database, policy);
    }

    /// <summary>Gives a database series of its own, unless it has them or is the default one.</summary>
    /// <exception cref="TsdbRecordException">It cannot be separated.</exception>
    public void Separate(string name)
    {
        if (!IsDefault(name) && !IsLabeled(name))
        {
            Separator?.Invoke(name);
        }
    }

    /// <summary>Lists a database that was written to, unless the name is empty. Returns false beyond the limits, where it is stored but not listed.</summary>
    /// <exception cref="UnavailableException">The disk or the replicas failed.</exception>
    public ValueTask<bool> TryRegisterAsync(string name) => name.Length > 0 ? names.TryAddAsync(name) : new(true);

    /// <summary>Like <see cref="TryRegisterAsync"/>, but leaves a failure for the next write to report. Completes at once for a listed name.</summary>
    public ValueTask RegisterAsync(string name) => name.Length > 0 && !names.Contains(name) ? names.AddAsync(name) : ValueTask.CompletedTask;

    private static bool IsDefault(string name) => name is "" or SchemaNames.DefaultDatabase;

    private static bool IsSeparate(ISchemaCatalog? schema, string name) => schema?.ReadCached(name).IsSeparate == true;

    private bool IsLabeled(string name) => (addsLabels ?? names.AreLabels) || IsSeparate(catalog, name);

    private bool Declares(string name, string policy, Func<string, DatabaseSchema> read) =>
        Resolve(name) is var database && read(database.Label).FindPolicy(database.PolicyOwner, policy) is not null;
}
