using System.Buffers;
using System.Text;
using Tsdb.Import.Tables.Converting;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Messages;

/// <summary>Why a message, or a part of one, is not stored as it was sent.</summary>
internal enum MessageFault
{
    /// <summary>The message, or one of its rows, cannot be read.</summary>
    Invalid,

    /// <summary>One value cannot be stored; the rest of its row is.</summary>
    SkippedMember,

    /// <summary>The time of a row cannot be read, so it has the time of receipt.</summary>
    ReplacedTime,
}

/// <summary>The line protocol of one message, with a timestamp in nanoseconds on every line, and its faults. Reused; not thread-safe.</summary>
internal sealed class MessageLines
{
    private long _lastAssignedNs;

    /// <summary>The finished lines.</summary>
    public ArrayBufferWriter<byte> Text { get; } = new();

    /// <summary>The line that is being written, without its time.</summary>
    public ArrayBufferWriter<byte> Line { get; } = new();

    public List<(MessageFault Kind, string Reason)> Faults { get; } = [];

    /// <summary>True if the message is line protocol, which has the rules of that protocol.</summary>
    public bool IsLineProtocol { get; set; }

    public long ReceivedNs { get; private set; }

    public void Begin(long receivedNs)
    {
        (ReceivedNs, IsLineProtocol) = (receivedNs, false);
        Text.ResetWrittenCount();
        Faults.Clear();
    }

    public void WriteTag(Label tag) => Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(tag.Name)}={LineSyntax.EscapeName(tag.Value)}", Line);

    /// <summary>Returns the time of receipt, increased so that no two rows have the same. It follows a clock that is set back.</summary>
    public long NextTimeNs() => _lastAssignedNs =
        _lastAssignedNs - ReceivedNs is >= 0 and < Timestamps.NsPerSecond ? _lastAssignedNs + 1 : ReceivedNs;

    /// <summary>Appends a time and a note to <see cref="Line"/>, and that to <see cref="Text"/>.</summary>
    public void EndLine(long timeNs, LineNote note = default)
    {
        Line.Write(" "u8);
        FieldWriter.Format(timeNs, Line);
        Line.Advance(note.Write(Line.GetSpan(LineNote.MaxBytes)));
        Line.Write("\n"u8);

        // An open string would swallow the lines of other messages.
        if (LineEnd.Find(Line.WrittenSpan, isFinal: false) == Line.WrittenCount)
        {
            Text.Write(Line.WrittenSpan);
        }
        else
        {
            Faults.Add((MessageFault.Invalid, "a string has no closing quote"));
        }
    }
}
