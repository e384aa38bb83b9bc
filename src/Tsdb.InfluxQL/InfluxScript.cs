using Tsdb.InfluxQL.Syntax.Tree;

namespace Tsdb.InfluxQL;

/// <summary>The permissions that statements need. None implies another.</summary>
[Flags]
internal enum InfluxAccess
{
    None = 0,
    Read = 1,
    Write = 2,
    Admin = 4,
}

/// <summary>The parsed statements of a request.</summary>
internal sealed class InfluxScript(IReadOnlyList<Statement> statements)
{
    public IReadOnlyList<Statement> Statements => statements;

    /// <summary>The permissions that all the statements need together.</summary>
    public InfluxAccess Access => statements.Aggregate(InfluxAccess.None, (access, statement) => access | AccessOf(statement));

    /// <summary>True if a statement changes stored data, and so must run on a primary.</summary>
    public bool ChangesData => statements.Any(statement => statement is not KillStatement && (AccessOf(statement) & ~InfluxAccess.Read) != 0);

    /// <summary>True if a statement reads samples or the index, and so may take long.</summary>
    public bool ReadsSeries => statements.Any(statement => statement is SelectStatement or ShowStatement { Subject: >= ShowSubject.Measurements });

    private static InfluxAccess AccessOf(Statement statement) => statement switch
    {
        UnsupportedStatement => InfluxAccess.None,
        SelectStatement { Target: null } or ShowStatement => InfluxAccess.Read,
        SelectStatement or CreateContinuousQueryStatement => InfluxAccess.Read | InfluxAccess.Write,
        CreateDatabaseStatement or DefinePolicyStatement => InfluxAccess.Write,
        _ => InfluxAccess.Admin,
    };
}
