using System.Text;

namespace Tsdb.LoadGenerator.Irregular;

/// <summary>Collects lines into the bodies of a <see cref="BodyFile"/>. Each line counts as one sample.</summary>
/// <param name="target">Receives the bodies.</param>
/// <param name="linesPerBody">At least 1.</param>
internal sealed class LineBatches(Stream target, int linesPerBody)
{
    private readonly StringBuilder _body = new();
    private int _bodyLines;

    /// <summary>The number of lines so far.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a line, without its line feed.</summary>
    public void Add(FormattableString line)
    {
        _body.Append(FormattableString.Invariant(line)).Append('\n');
        Count++;
        if (++_bodyLines == linesPerBody)
        {
            Flush();
        }
    }

    /// <summary>Writes the lines that remain.</summary>
    public void Flush()
    {
        if (_bodyLines > 0)
        {
            BodyFile.Append(target, Encoding.UTF8.GetBytes(_body.ToString()), _bodyLines);
            _body.Clear();
            _bodyLines = 0;
        }
    }
}
