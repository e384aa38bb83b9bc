using System.Globalization;
using NodaTime;
using Tsdb.Model.Schema;

namespace Tsdb.Sql.Types;

internal enum SqlKind
{
    /// <summary>The type of the literal NULL. No result has it.</summary>
    Null,
    Boolean,
    Int64,
    UInt64,
    Float64,
    Text,

    /// <summary>Nanoseconds since the epoch.</summary>
    Timestamp,

    /// <summary>Days since the epoch.</summary>
    Date,

    /// <summary>Nanoseconds.</summary>
    Duration,
}

/// <summary>A logical type. Each row of a column is null or has the type <see cref="Storage"/>.</summary>
/// <param name="Kind">The kind of value.</param>
/// <param name="Zone">The time zone in which a timestamp is shown and split into parts, if any.</param>
internal sealed record SqlType(SqlKind Kind, DateTimeZone? Zone = null)
{
    public static readonly SqlType Null = new(SqlKind.Null);
    public static readonly SqlType Boolean = new(SqlKind.Boolean);
    public static readonly SqlType Int64 = new(SqlKind.Int64);
    public static readonly SqlType UInt64 = new(SqlKind.UInt64);
    public static readonly SqlType Float64 = new(SqlKind.Float64);
    public static readonly SqlType Text = new(SqlKind.Text);
    public static readonly SqlType Timestamp = new(SqlKind.Timestamp);
    public static readonly SqlType Utc = new(SqlKind.Timestamp, DateTimeZone.Utc) { HasDefaultZone = true };
    public static readonly SqlType Date = new(SqlKind.Date);
    public static readonly SqlType Duration = new(SqlKind.Duration);

    public bool IsInteger => Kind is SqlKind.Int64 or SqlKind.UInt64;

    public bool IsNumber => IsInteger || Kind == SqlKind.Float64;

    /// <summary>The zone if the query names it, as in <c>tz(time, 'UTC')</c>. That of <c>now()</c> is UTC only for lack of another.</summary>
    public DateTimeZone? NamedZone => HasDefaultZone ? null : Zone;

    /// <summary>The zone as Arrow names it: <c>Europe/Berlin</c> or <c>+02:00</c>.</summary>
    public string? ZoneName => Zone?.Id is ['U', 'T', 'C', '+' or '-', ..] ? Zone.MinOffset.ToString("m", CultureInfo.InvariantCulture) : Zone?.Id;

    public FieldType Storage => Kind switch
    {
        SqlKind.Null => FieldType.None,
        SqlKind.Boolean => FieldType.Bool,
        SqlKind.UInt64 => FieldType.Unsigned64,
        SqlKind.Float64 => FieldType.Float64,
        SqlKind.Text => FieldType.Text,
        _ => FieldType.Signed64,
    };

    private bool HasDefaultZone { get; init; }

    public static SqlType Of(FieldType type) => type switch
    {
        FieldType.Bool => Boolean,
        FieldType.Signed64 => Int64,
        FieldType.Unsigned64 => UInt64,
        FieldType.Float64 => Float64,
        FieldType.Text => Text,
        _ => Null,
    };

    public override string ToString() => Kind == SqlKind.Text ? "Utf8" : Kind.ToString();
}
