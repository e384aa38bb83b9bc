using Tsdb.InfluxQL.Syntax.Tree;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>A source of a statement, read one column at a time: a measurement, or the result of a subquery.</summary>
internal abstract class Table
{
    /// <summary>The part of the statement's condition that <see cref="Read"/> does not apply.</summary>
    public abstract Expression? Condition { get; }

    /// <summary>True if <see cref="Read"/> honors its range. A subquery has applied the range itself.</summary>
    public abstract bool IsSearchable { get; }

    public abstract string LabelOf(string tag);

    /// <summary>Returns true for a tag that every row has, if only with the empty value.</summary>
    public virtual bool IsGroupTag(string tag) => false;

    /// <summary>Returns a variable that has a value in every row, if rows exist even where all the selected variables are null.</summary>
    public virtual Variable? RowMarker(IReadOnlyList<Variable> selected) => null;

    /// <summary>Passes the points of a variable to a sink.</summary>
    public abstract void Read(ColumnRead read);
}
