using Tsdb.Ingest.Writing;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Tracks the database and retention policy of the lines being read: those of the request, or those that a dump names. Not thread-safe.</summary>
/// <remarks>
/// A dump declares the policies that it names. In a new database, <c>autogen</c> becomes the base policy if the DDL lists it, and otherwise the first policy
/// named does. In any other, the base and the default policy stay.
/// </remarks>
internal sealed class LineContext
{
    /// <summary>The maximum number of databases in a report, and of policies that a request declares.</summary>
    public const int MaxNames = 1000;

    private readonly List<(ResolvedDatabase Database, string Policy, bool IsDefault)> _listed = []; // by the DDL, and not yet declared
    private List<string> _databases = [];
    private CacheScope _scope = CacheScope.None;
    private ISchemaCatalog? _catalog;
    private bool _takesDatabases;
    private bool _isDerived;
    private bool _takesPolicies;
    private int _declaredCount;
    private ResolvedDatabase _database = ResolvedDatabase.OfLabel(null);
    private string? _policy;
    private LineProtocolRequest? _request;
    private Func<LineProtocolRequest, DivertedLines>? _newComments;

    /// <summary>The samples in the request's comments; null if it had none so far.</summary>
    public DivertedLines? Comments { get; private set; }

    /// <summary>The databases that the body has named.</summary>
    public IReadOnlyList<string> Databases => _databases.Count == 0 ? (IReadOnlyList<string>)[] : _databases;

    /// <summary>True if the lines of the last <see cref="CurrentScope"/> name no policy, and their database's default policy was dropped.</summary>
    public bool LacksPolicy { get; private set; }

    /// <summary>Starts a request.</summary>
    public void Begin(LineProtocolRequest request, LineProtocolTarget target)
    {
        ISchemaCatalog? catalog = target.Schema;
        (_request, _newComments) = (request, target.Comments);
        (_catalog, _policy, _declaredCount, _isDerived) = (catalog, request.RetentionPolicy, 0, request.IsDerived);
        _database = request.Database;
        _takesDatabases = request.TakesDatabasesFromComments && _database.Name.Length == 0;
        _takesPolicies = request.TakesPoliciesFromComments && string.IsNullOrEmpty(_policy) && catalog is not null;
        _databases = _databases.Count == 0 ? _databases : [];
        _listed.Clear();
    }

    /// <summary>Releases what belongs to the request.</summary>
    public void End() => (_request, Comments) = (null, null);

    /// <summary>Returns the scope of the next lines, according to the catalog as it is now.</summary>
    public CacheScope CurrentScope()
    {
        long generation = _catalog?.Generation ?? 0; // first, so that a concurrent change invalidates the scope
        string? policy = _database.PolicyLabel ?? (_catalog is null ? "" : _database.FindPolicy(_catalog, _policy)?.Label);
        (string database, string label, LacksPolicy) = (_database.Label, policy ?? "", policy is null);
        RequestLabels tags = _request?.ExtraTags ?? RequestLabels.None;
        bool isUnified = _database.IsUnifiedDefault;
        bool isCurrent = (_scope.Database, _scope.Policy, _scope.Generation, _scope.IsDerived, _scope.ExtraTags, _scope.IsUnifiedDefault)
            == (database, label, generation, _isDerived, tags, isUnified);
        return isCurrent ? _scope : _scope = new(database, label, generation, _isDerived, tags, isUnified);
    }

    /// <summary>Applies a line that is not a point, and returns true if it is a context comment or a statement.</summary>
    public bool TryApply(ReadOnlySpan<byte> line, long number, out LineFault fault)
    {
        fault = LineFault.None;
        if (ContextComment.TryRead(line, ContextComment.Database) is { } database)
        {
            DeclareListed();
            (_database, _policy) = (Resolve(database), _takesPolicies ? null : _policy);
        }
        else if (_takesPolicies && ContextComment.TryRead(line, ContextComment.Policy) is { } policy)
        {
            fault = List(_database, _policy = policy, isDefault: false);
            DeclareListed();
        }
        else if (_newComments is not null && line.StartsWith(ContextComment.Samples))
        {
            fault = Divert(line[ContextComment.Samples.Length..].TrimEnd("\r\n"u8), number);
        }
        else if (DefinitionStatement.TryRead(line) is var (created, listed))
        {
            fault = List(Resolve(created), listed, isDefault: false, isFirst: listed == PolicyEntry.Autogen.Name);
        }
        else if (DefinitionStatement.TryReadDefault(line) is var (owner, chosen))
        {
            fault = List(Resolve(owner), chosen, isDefault: true);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Adds the policies that the DDL has listed to the catalog. Returns false if there are none.</summary>
    public bool DeclareListed()
    {
        if (_listed.Count == 0)
        {
            return false;
        }

        foreach (var named in _listed.GroupBy(listed => listed.Database))
        {
            string chosen = named.FirstOrDefault(listed => listed.IsDefault, named.First()).Policy;
            _declaredCount += DumpPolicies.Declare(_catalog!, named.Key, [.. named.Select(listed => listed.Policy)], chosen);
        }

        _listed.Clear();
        return true;
    }

    private LineFault Divert(ReadOnlySpan<byte> json, long number)
    {
        CacheScope scope = CurrentScope();
        if (LacksPolicy)
        {
            return LineFault.NoDefaultPolicy;
        }

        (Comments ??= _newComments!(_request!)).Add(json, number, _database with { PolicyLabel = scope.Policy });
        return LineFault.None;
    }

    // The request's own database takes precedence over those in the body.
    private ResolvedDatabase Resolve(string database)
    {
        if (_takesDatabases && _databases.Count < MaxNames && !_databases.Contains(database))
        {
            _databases.Add(database);
        }

        return DatabaseResolver.OfComment(_catalog, _request!.Database, database, _takesDatabases);
    }

    private LineFault List(ResolvedDatabase database, string? policy, bool isDefault, bool isFirst = false)
    {
        if (!_takesPolicies || string.IsNullOrEmpty(policy))
        {
            return LineFault.None;
        }

        if (_listed.Count + _declaredCount >= MaxNames)
        {
            return _catalog!.ReadCached(database.Label).FindPolicy(database.PolicyOwner, policy) is null ? LineFault.TooManyPolicies : LineFault.None;
        }

        _listed.Insert(isFirst ? 0 : _listed.Count, (database, policy, isDefault));
        return LineFault.None;
    }
}
