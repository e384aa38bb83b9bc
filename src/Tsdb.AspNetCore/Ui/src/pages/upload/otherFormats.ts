export interface Advice {
  text: string;
  /** True if `tsdb import` reads the file as it is. */
  needsTool?: boolean;
}

/** Says what to do with a file that cannot be uploaded. Reads only its first bytes. */
export async function adviceFor(file: File): Promise<Advice | undefined> {
  const start = String.fromCharCode(...new Uint8Array(await file.slice(0, 5).arrayBuffer()));
  const isZip = start.startsWith("PK\x03\x04");
  if (!start) return { text: "The file is empty." };
  if (/\.lp$/i.test(file.name)) return { text: "Import line protocol with the command-line tool.", needsTool: true };
  if (start.startsWith("\x1f\x8b")) return { text: "Decompress the file first, or import it with the command-line tool.", needsTool: true };
  if (isZip && /\.zip$/i.test(file.name)) return { text: "Extract the archive, and choose a file from it." };
  if ((isZip && !/\.xls[xm]$/i.test(file.name)) || start.startsWith("\xd0\xcf\x11\xe0"))
    return { text: "Open the workbook in your spreadsheet program, save it without a password as .xlsx, and choose that file." };
  return undefined;
}
